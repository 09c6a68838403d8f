// Implements the functions of the standard MPI ABI that distcheck calls, for an MPI without it. Built by the local mpicc.
// distcheck uses one communicator, one datatype and one error handler, so those arguments are not looked at.
#include <mpi.h>
#include <stdlib.h>

enum { THREAD_SERIALIZED = 2048 };

// MPI_Status in the standard ABI. Its first private field holds the length of the message.
typedef struct {
  int source, tag, error, bytes, unused[4];
} Status;

#define IGNORED __attribute__((unused)) void *

int shim_MPI_Init_thread(int *argc, char ***argv, __attribute__((unused)) int required, int *provided) {
  int code = MPI_Init_thread(argc, argv, MPI_THREAD_SERIALIZED, provided);
  *provided = *provided >= MPI_THREAD_SERIALIZED ? THREAD_SERIALIZED : 0;
  return code;
}

int shim_MPI_Finalize(void) { return MPI_Finalize(); }

int shim_MPI_Get_library_version(char *text, int *length) { return MPI_Get_library_version(text, length); }

int shim_MPI_Comm_set_errhandler(IGNORED world, IGNORED handler) {
  return MPI_Comm_set_errhandler(MPI_COMM_WORLD, MPI_ERRORS_RETURN);
}

int shim_MPI_Comm_rank(IGNORED world, int *rank) { return MPI_Comm_rank(MPI_COMM_WORLD, rank); }

int shim_MPI_Comm_size(IGNORED world, int *size) { return MPI_Comm_size(MPI_COMM_WORLD, size); }

// An MPI_Request is an integer in some MPI implementations and a pointer in others, so each one is allocated
// separately.

int shim_MPI_Isend(void *bytes, int count, IGNORED type, int rank, int tag, IGNORED world, MPI_Request **request) {
  *request = malloc(sizeof(MPI_Request));
  return *request == NULL ? MPI_ERR_NO_MEM : MPI_Isend(bytes, count, MPI_BYTE, rank, tag, MPI_COMM_WORLD, *request);
}

int shim_MPI_Irecv(void *bytes, int count, IGNORED type, int rank, int tag, IGNORED world, MPI_Request **request) {
  *request = malloc(sizeof(MPI_Request));
  return *request == NULL ? MPI_ERR_NO_MEM : MPI_Irecv(bytes, count, MPI_BYTE, rank, tag, MPI_COMM_WORLD, *request);
}

int shim_MPI_Test(MPI_Request **request, int *isComplete, IGNORED status) {
  int code = MPI_Test(*request, isComplete, MPI_STATUS_IGNORE);
  if (code == MPI_SUCCESS && *isComplete) free(*request);
  return code;
}

int shim_MPI_Iprobe(__attribute__((unused)) int anySource, __attribute__((unused)) int anyTag, IGNORED world,
                    int *isThere, Status *status) {
  MPI_Status found;
  int code = MPI_Iprobe(MPI_ANY_SOURCE, MPI_ANY_TAG, MPI_COMM_WORLD, isThere, &found);
  if (code != MPI_SUCCESS || !*isThere) return code;
  *status = (Status){.source = found.MPI_SOURCE, .tag = found.MPI_TAG};
  return MPI_Get_count(&found, MPI_BYTE, &status->bytes);
}

int shim_MPI_Get_count(const Status *status, IGNORED type, int *count) {
  *count = status->bytes;
  return MPI_SUCCESS;
}
