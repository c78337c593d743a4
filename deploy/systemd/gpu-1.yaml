# /etc/selfjudge/gpu-1.yaml: joins gpu-0, and shares its storage in their working directory.
# Each further GPU needs its own name, device and ports.
model-host: gpu-1
device: cuda:1
primary: 127.0.0.1:11111
silo-port: 11112
http-port: 8081
runs-root: /srv/runs
models-root: /srv/models
