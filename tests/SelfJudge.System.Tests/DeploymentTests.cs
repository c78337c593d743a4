using System.Text.RegularExpressions;
using k8s;
using k8s.Models;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>What <c>deploy/</c> has for Compose, Kubernetes and systemd names what there is.</summary>
public sealed partial class DeploymentTests
{
    private static readonly string Deploy = Path.Combine(TestData.RepositoryRoot(), "deploy");

    [Fact]
    public void Pods_have_what_runs_depend_on()
    {
        static T Read<T>(string name) =>
            KubernetesYaml.LoadAllFromString(File.ReadAllText(Path.Combine(Deploy, "kubernetes", name))).OfType<T>().Single();
        Assert.Equal("requests.cpu", Read<V1StatefulSet>("base/host.yaml").Spec.Template.Spec.Containers[0].Env
            .Single(e => e.Name == "SELFJUDGE__WORKERS").ValueFrom.ResourceFieldRef.Resource);
        static IEnumerable<(string, string)> Shared(V1PodSpec pod) => pod.Containers[0].VolumeMounts
            .Where(m => pod.Volumes.Single(v => v.Name == m.Name).PersistentVolumeClaim is not null).Select(m => (m.Name, m.MountPath));
        Assert.Equal(Shared(Read<V1Deployment>("base/pod.yaml").Spec.Template.Spec), Shared(Read<V1Job>("train.yaml").Spec.Template.Spec));
    }

    /// <summary>Kustomize replaces images by name, so two that differ only in their tag would become one.</summary>
    [Fact]
    public void Every_image_has_a_name_of_its_own_that_the_manual_builds()
    {
        var manual = File.ReadAllText(Path.Combine(TestData.RepositoryRoot(), "docs/howto/deploy.md"));
        var images = Directory.EnumerateFiles(Path.Combine(Deploy, "kubernetes"), "*.yaml", SearchOption.AllDirectories)
            .SelectMany(File.ReadLines).Select(line => line.Split("image: ")).Where(parts => parts is [_, ['s', ..]])
            .Select(parts => parts[1]).Distinct().Order(StringComparer.Ordinal).ToList();
        Assert.Equal(["selfjudge", "selfjudge-silo", "selfjudge-silo-cuda"], images);
        Assert.All(images, image => Assert.Contains($"-t REGISTRY/{image}:TAG", manual));
    }

    [Fact]
    public void Kubernetes_knows_every_key_of_its_manifests()
    {
        var manifests = Files("*.yaml").Where(f => f.Contains("kubernetes", StringComparison.Ordinal)
            && Path.GetFileName(f) is not ("kustomization.yaml" or "silo.yaml")).ToList();
        Assert.NotEmpty(manifests);
        Assert.All(manifests, f => Assert.NotEmpty(KubernetesYaml.LoadAllFromString(File.ReadAllText(f), strict: true)));
    }

    [Fact]
    public void Kustomizations_name_files_that_are_there() =>
        Assert.All(Files("kustomization.yaml"), f =>
            Assert.All(FileName().Matches(File.ReadAllText(f)).Select(m => m.Value), name =>
                Assert.True(File.Exists(Path.Combine(Path.GetDirectoryName(f)!, name)), $"{f}: {name} is not there")));

    [Fact]
    public async Task Silos_are_given_options_that_they_have()
    {
        var help = (await ConsoleProcess.Run(Programs.Silo, Deploy, "--help")).Output;
        var given = Files("*").SelectMany(f => Variable().Matches(File.ReadAllText(f)).Select(m =>
                m.Groups[1].Value.ToLowerInvariant().Replace('_', '-')))
            .Concat(Files("silo.yaml").Concat(Files("gpu-?.yaml"))
                .SelectMany(f => Key().Matches(File.ReadAllText(f)).Select(m => m.Groups[1].Value)))
            .Distinct().ToList();
        Assert.Contains("redis", given);
        Assert.All(given, option => Assert.Matches($"(?m)^  --{option}( |$)", help));
    }

    private static IEnumerable<string> Files(string pattern) => Directory.EnumerateFiles(Deploy, pattern, SearchOption.AllDirectories);

    [GeneratedRegex(@"\b[\w./-]+\.yaml\b")]
    private static partial Regex FileName();

    [GeneratedRegex(@"\bSELFJUDGE__([A-Z_]+)")]
    private static partial Regex Variable();

    [GeneratedRegex(@"^([a-z-]+):", RegexOptions.Multiline)]
    private static partial Regex Key();
}
