# The images of silo and console, from the sources:
#   docker build -f deploy/Dockerfile --target silo -t selfjudge-silo .
#   docker build -f deploy/Dockerfile --target console -t selfjudge .
#   docker build -f deploy/Dockerfile --target silo --build-arg TORCH_BACKEND=cuda -t selfjudge-silo-cuda .
# The last one computes on GPUs too, and is several gigabytes large.
FROM mcr.microsoft.com/dotnet/sdk:10.0 AS build
ARG TORCH_BACKEND=cpu
ENV DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
WORKDIR /source
COPY . .
RUN dotnet publish silo -c Release -p:TorchBackend=$TORCH_BACKEND -o /programs/silo \
 && dotnet publish client -c Release -p:TorchBackend=$TORCH_BACKEND -o /programs/console

# Nothing is written but below /tmp and what is mounted, so that the root can be read-only.
FROM mcr.microsoft.com/dotnet/aspnet:10.0 AS program
ENV XDG_DATA_HOME=/tmp
# The base has no Kerberos library, and Npgsql's search for it would print an error.
ENV PGGSSENCMODE=disable
USER $APP_UID

FROM program AS silo
COPY --from=build /programs/silo /app
WORKDIR /tmp
ENTRYPOINT ["/app/selfjudge-silo"]

FROM program AS console
COPY --from=build /programs/console /app
WORKDIR /tmp
ENTRYPOINT ["/app/selfjudge"]
