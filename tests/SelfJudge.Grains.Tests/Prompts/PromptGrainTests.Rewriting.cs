using SelfJudge.Abstractions;
using SelfJudge.Grains.Tests.Cluster;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Records;
using SelfJudge.Preferences.Rewriting;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tournaments;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Grains.Tests.Prompts;

public sealed partial class PromptGrainTests
{
    private const string Box = "name: Alba; colour: red; weight: 7; height: 30";
    private const string RightText = "Alba is a red box. It weighs 7 kg. It is 30 cm high.";

    private static readonly Dictionary<string, string> Forgetful = new()
    {
        [Box] = "Alba is a red box. It weighs 9 kg.",
        ["weight: 7; height: 30"] = "It weighs 8 kg.",
        ["weight: 7"] = "It weighs 7 kg.",
        ["height: 30"] = "It is 30 cm high.",
    };

    [Fact]
    public async Task A_faulty_row_keeps_its_sound_sentence_and_a_group_that_fails_its_tournament_is_split()
    {
        await using var cluster = await StartWriting(Forgetful);
        var outcome = await Prompt(cluster).Play(RowRequest(), default);
        Assert.Equal(RightText, outcome.Champion.Text);
        var rounds = outcome.Timeline!.Select(span => span.Passages).OfType<List<WrittenPassage>>().ToList();
        Assert.Equal(new("weight: 7; height: 30", "It weighs 8 kg.", null), rounds[0][0] with { Remark = null });
        Assert.StartsWith("missing: weight, height", rounds[0][0].Remark);
        Assert.Equal(["weight: 7", "height: 30"], rounds[1].Select(passage => passage.Cells));
        Assert.Equal(2, cluster.Calls.Begun.Items.Count(call => call.Item1 == "PlayTimed"));
    }

    [Fact]
    public async Task A_good_first_answer_is_not_rewritten()
    {
        await using var cluster = await StartWriting(new() { [Box] = RightText });
        await Prompt(cluster).Play(RowRequest() with { TournamentDoubt = 50 }, default);
        Assert.Single(Assert.Single(cluster.Host.Sampled.Items).Seeds);
    }

    [Fact]
    public async Task A_rewritten_text_keeps_to_a_limit_of_tokens()
    {
        await using var cluster = await StartWriting(Forgetful);
        var outcome = await Prompt(cluster).Play(RowRequest() with { RewriteWithin = 10 }, default);
        Assert.Equal(Forgetful[Box], outcome.Champion.Text.Trim());
    }

    [Theory]
    [InlineData("It is 30 cm high.", 1)]
    [InlineData("It is 40 cm high.", 0)]
    public async Task A_rewritten_winner_is_learned_unless_it_is_faulty_too(string ofHeight, int triplets)
    {
        await using var cluster = await StartWriting(new(Forgetful) { ["height: 30"] = ofHeight });
        var training = TestRequests.Training(pattern: TripletPattern.BestAgainstFirst);
        var outcome = await Prompt(cluster).Play(RowRequest() with { Training = training }, default);
        Assert.Contains("7 kg", outcome.Champion.Text);
        await cluster.Streamed.Until(batches => batches.Count > 0);
        var tokenizer = cluster.Host.EncoderOf("policy").Tokenizer;
        Assert.Equal(Enumerable.Repeat(RightText, triplets),
            cluster.Streamed.Items[0].Triplets.Select(triplet => tokenizer.Decode(triplet.Chosen.Ids).Trim()));
    }

    [Fact]
    public async Task A_corrected_sentence_replaces_its_sibling_and_the_pair_is_learned()
    {
        const string Greedy = "Alba is a red box. It weighs 7 kg and is 30 cm high.";
        const string Corrected = "It weighs 7 kg, and is 30 cm high.";
        await using var cluster = await StartWriting(new() { [Box] = Greedy });
        var request = RowRequest(new RowText([new("height", "30"), new("weight", "7")], Corrected));
        var training = TestRequests.Training(pattern: TripletPattern.BestAgainstFirst);

        await Prompt(cluster).Play(request with { Training = training }, default);

        await cluster.Streamed.Until(batches => batches.Count > 0);
        var triplet = Assert.Single(cluster.Streamed.Items[0].Triplets);
        Assert.Equal(($"Alba is a red box. {Corrected}", Greedy), (triplet.Chosen.Text, triplet.Rejected.Text.Trim()));
    }

    [Theory, InlineData("one", false), InlineData("another", true)]
    public async Task Long_rows_begin_with_sentences_which_a_model_writes_only_once(string model, bool isWrittenAgain)
    {
        await using var cluster =
            await StartWriting(new(Forgetful) { ["name: Alba; colour: red"] = "Alba is a red box." });
        var request = RowRequest() with { FrozenAs = "one", MostCellsOfWhole = 3 };
        await Prompt(cluster).Play(request, default);
        var sampled = cluster.Host.Sampled.Items.Count;

        var outcome = await cluster.Grains.GetGrain<IPromptGrain>("other")
            .Play(request with { FrozenAs = model, Seed = 99 }, default);

        Assert.Equal(RightText, Assert.Single(outcome.Completions).Text);
        Assert.Equal(isWrittenAgain ? 2 * sampled : sampled, cluster.Host.Sampled.Items.Count);
    }

    // A detour ends where it leaves the greedy answer.
    private static async Task<GrainCluster> StartWriting(Dictionary<string, string> answers)
    {
        var cluster = await Start();
        var template = new JinjaTemplate("plain", "{% for m in messages %}{{ m.content }}"
            + "{{ '=' if m.role == 'user' else '</s>' }}{% endfor %}");
        var encoder = new PromptEncoder(ModelFolder.ReadTokenizer(TestData.Path("families/lfm2")), template, 4096);
        cluster.Host.Answer(encoder, prompt => answers.GetValueOrDefault(prompt.Trim()[..^1], ""));
        cluster.Host.Says = FakeModelHost.AlwaysA;
        return cluster;
    }

    private static PromptRequest RowRequest(params RowText[] corrected)
    {
        var format = new RecordFormat(["name", "colour", "weight", "height"]);
        List<RowText> examples =
            [.. from n in Enumerable.Range(0, 24)
                let name = $"Bo{(char)('a' + n)}"
                let colour = n % 3 == 0 ? "red" : "blue"
                let joint = n % 2 == 0 ? ". It" : " and"
                select new RowText(format.Read($"name: {name}; colour: {colour}; weight: {n}; height: {n + 50}"),
                    $"{name} is a {colour} box. It weighs {n} kg{joint} is {n + 50} cm high.")];
        var habits = CellHabits.Fit(format, examples);
        habits = habits with { Sentences = ExampleSentences.PatternsOf(habits, examples) };
        habits = habits with { Corrected = CorrectedSentences.Of(corrected) };
        var judge = new FaithfulnessScore(FaithfulnessRecipe.Strict, null) { Cells = habits };
        return TestRequests.Prompt(samples: 2) with
        {
            Turns = [new(Role.User, Box)],
            JudgeTemplates = ["hh-helpful"],
            Scoring = new(Scorer.None) { Weights = judge },
            RewriteWithin = int.MaxValue,
        };
    }
}
