# Checks a folder of specifications as an indexed job. The image has distcheck and Swift. The claim can be written by many
# pods, and has the folder Specs. When the job is complete, run this in a pod with the same claim:
#
#   distcheck merge shards/*.json --html report.html
apiVersion: batch/v1
kind: Job
metadata:
  name: distcheck
spec:
  completionMode: Indexed
  completions: 16
  parallelism: 16
  backoffLimitPerIndex: 2
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: shard
          image: your-image-with-distcheck
          workingDir: /data
          command:
            - sh
            - -c
            # Indices begin at 0. A violation is a result, so only a shard without its closing line is run again.
            - |
              shard=`expr $JOB_COMPLETION_INDEX + 1`
              mkdir -p shards
              distcheck Specs --shard $shard/16 --json > shards/$shard.json
              tail -n 1 shards/$shard.json | grep -q '"kind": *"shard"'
          resources:
            limits: {cpu: "4", memory: 8Gi}
          volumeMounts:
            - {name: data, mountPath: /data}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: distcheck}
