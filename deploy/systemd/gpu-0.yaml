# /etc/selfjudge/gpu-0.yaml: the first of two GPUs, in place of silo.yaml. It keeps the cluster's membership.
model-host: gpu-0
device: cuda:0
silo-port: 11111
gateway-port: 30000
http-port: 8080
runs-root: /srv/runs
models-root: /srv/models
