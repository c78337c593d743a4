name: .NET
description: Installs the SDK of global.json, and caches NuGet's packages.

runs:
  using: composite
  steps:
    - uses: actions/setup-dotnet@v5
      with:
        global-json-file: global.json
    # On the clone's drive, so that the build links LibTorch into each output folder instead of copying it.
    - run: echo "NUGET_PACKAGES=$RUNNER_TEMP/nuget" >> "$GITHUB_ENV"
      shell: bash
    - uses: actions/cache@v5
      with:
        path: ${{ runner.temp }}/nuget
        key: nuget-${{ runner.os }}-${{ hashFiles('Directory.Packages.props', 'global.json') }}
