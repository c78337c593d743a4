using System.Collections.Concurrent;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Tests.Cluster;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Templates;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Grains.Tests.Prompts;

public sealed partial class PromptGrainTests
{
    private static readonly string[] Replies = ["<think>secret</think>\nyes", "<think>secret without an end", "plainly"];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_judge_reads_answers_without_their_thoughts_and_a_sample_that_never_leaves_them_loses(bool templateOpens)
    {
        await using var cluster = await Start();
        var read = ThinkAloud(cluster, templateOpens);
        var outcome = await Prompt(cluster).Play(Thinking(), default);
        Assert.Equal(["yes", "", templateOpens ? "" : null], outcome.Completions.Select(c => c.Answer));
        Assert.NotEmpty(read);
        Assert.DoesNotContain(read, text => text.Contains("secret", StringComparison.Ordinal));
        Assert.Equal("yes", outcome.Champion.Answer);
        Assert.Contains("secret", outcome.Champion.Text);
    }

    [Fact]
    public async Task A_judge_that_is_to_read_thoughts_decides_alone()
    {
        await using var cluster = await Start();
        var read = ThinkAloud(cluster, templateOpens: false);
        var outcome = await Prompt(cluster).Play(Thinking() with { JudgeReadsThoughts = true }, default);
        Assert.Contains(read, text => text.Contains("<think>secret</think>", StringComparison.Ordinal));
        Assert.All(outcome.Completions, completion => Assert.Null(completion.Answer));
        Assert.All(outcome.Bracket.Matches, match => Assert.NotEmpty(match.Verdict.Judgments));
    }

    [Fact]
    public async Task A_reward_model_reads_answers_too_and_a_sample_without_one_gets_the_least()
    {
        await using var cluster = await Start();
        ThinkAloud(cluster, templateOpens: false);
        var asked = Thinking() with { Feedback = FeedbackKind.RewardModel, Training = TestRequests.Training() };
        await Prompt(cluster).Play(asked, default);
        var tokenizer = cluster.Host.EncoderOf("policy").Tokenizer;
        Assert.Equal(["yes", "", "plainly"], cluster.Host.Rewarded.Items.Single().Select(read => tokenizer.Decode(read.Response)));
        var rewards = Assert.Single(await cluster.Streamed.Until(batches => batches.Count == 1)).Rewarded.Select(r => r.Reward).ToList();
        Assert.True(rewards[1] < Math.Min(rewards[0], rewards[2]));
    }

    private static PromptRequest Thinking() => TestRequests.Prompt(samples: Replies.Length) with { JudgeTemplates = ["hh-helpful"] };

    // The judge prefers the shorter response, so it would choose one without an answer. Returns what it reads.
    private static ConcurrentBag<string> ThinkAloud(GrainCluster cluster, bool templateOpens)
    {
        var tokenizer = ModelFolder.ReadTokenizer(TestData.Path("families/lfm2"));
        var template = new JinjaTemplate("thinking", "{% for m in messages %}{{ m.role }}:"
            + "{{ m.content.split('</think>')[-1] if m.role == 'assistant' else m.content }}</s>"
            + "{% endfor %}{% if add_generation_prompt %}assistant:" + (templateOpens ? "<think>" : "") + "{% endif %}");
        var bySeed = Replies.Index().ToDictionary(reply => Seeds.Derive(1, reply.Index),
            reply => templateOpens ? reply.Item.Replace("<think>", "") : reply.Item);
        cluster.Host.Speak(new PromptEncoder(tokenizer, template, 4096), seed => [.. tokenizer.Encode(bySeed[seed]), tokenizer.EosToken]);
        var read = new ConcurrentBag<string>();
        cluster.Host.Says = prompt =>
        {
            var text = tokenizer.Decode(prompt.Ids);
            read.Add(text);
            var second = text.LastIndexOf("Assistant B:", StringComparison.Ordinal);
            int Length(string part) => part.Contains("plainly", StringComparison.Ordinal) ? 2 : part.Contains("yes\n") ? 1 : 0;
            return Length(text[..second]) < Length(text[second..]) ? new JudgeProbabilities(0.9, 0.1) : new JudgeProbabilities(0.1, 0.9);
        };
        return read;
    }
}
