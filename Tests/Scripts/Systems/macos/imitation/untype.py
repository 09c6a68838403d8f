"""Removes the types of the variables in an ELF file's symbol table, so that their sizes count as unknown.

Mach-O records no sizes, so distcheck has to infer them from the addresses of the next symbols.
"""

import mmap
import struct
import sys

SECTION_HEADER_SIZE: int = 64
SYMBOL_SIZE: int = 24
SYMBOL_TABLE: int = 2
TYPE_BITS: int = 0x0F
OBJECT_TYPE: int = 1
# Maps each value of a symbol's info byte to its replacement.
UNTYPED: bytes = bytes(info & ~TYPE_BITS if info & TYPE_BITS == OBJECT_TYPE else info for info in range(256))


def main() -> None:
    with open(sys.argv[1], "r+b") as file, mmap.mmap(file.fileno(), 0) as data:
        (sections,) = struct.unpack_from("<Q", data, 0x28)
        (count,) = struct.unpack_from("<H", data, 0x3C)
        for index in range(count):
            _, kind, _, _, start, size = struct.unpack_from("<IIQQQQ", data, sections + SECTION_HEADER_SIZE * index)
            if kind == SYMBOL_TABLE:
                infos = slice(start + 4, start + size, SYMBOL_SIZE)
                data[infos] = data[infos].translate(UNTYPED)


if __name__ == "__main__":
    main()
