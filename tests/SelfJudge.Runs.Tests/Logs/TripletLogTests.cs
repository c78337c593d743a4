using Parquet.Serialization;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Runs.Tests.Logs;

public sealed class TripletLogTests : IDisposable
{
    private readonly TemporaryFolder _temporary = new();

    private RunFolder Folder => new(_temporary.Path);

    public void Dispose() => _temporary.Dispose();

    [Fact]
    public async Task The_journal_becomes_a_parquet_file_with_every_column()
    {
        using (var log = new TripletLog(Folder, 0))
            log.Write([Row(1, 4), Row(2, 5)]);
        await TripletLog.FinishAsync(Folder);
        Assert.False(File.Exists(Folder.TripletJournal));
        var rows = (await ParquetSerializer.DeserializeAsync<TripletRow>(Folder.Triplets)).Data;
        Assert.Equal([1L, 2], rows.Select(r => r.RunStep));
        var row = rows[0];
        Assert.Equal(("Self-Judge", 7, 4, 1), (row.Stage, row.Step, row.PromptIndex, row.Match));
        Assert.Equal([("system", "be brief"), ("user", "what is the opposite of hot ?")], row.Prompt.Select(t => (t.Role, t.Content)));
        Assert.Equal([("assistant", "answer 101"), ("assistant", "answer 201")],
            row.Chosen.Concat(row.Rejected).Select(t => (t.Role, t.Content)));
        Assert.Equal((0.75, 0.15, true, 6L), (row.ChosenScore, row.RejectedScore, row.OrdersAgree, row.PolicyVersion));
        Assert.Equal((101UL, ulong.MaxValue), ((ulong)row.ChosenSeed, (ulong)row.RejectedSeed));
        Assert.Equal([4, 1], row.PromptIds);
        Assert.Equal([101, 0], row.ChosenIds);
        Assert.Equal([201, 0], row.RejectedIds);
        // What a program for the first release reads.
        var first = (await ParquetSerializer.DeserializeAsync<EarlierRow>(Folder.Triplets)).Data[0];
        Assert.Equal((1L, "what is the opposite of hot ?", "answer 101", 201), (first.RunStep, first.Prompt, first.Chosen,
            first.RejectedIds[0]));
        Assert.Equal("run_step", (await Parquet.ParquetReader.ReadSchemaAsync(Folder.Triplets)).Fields[0].Name);
    }

    [Fact]
    public async Task What_was_logged_is_data_to_train_on_before_the_end_of_the_run_and_after_it()
    {
        using (var log = new TripletLog(Folder, 0))
            log.Write([Row(1, 4), Row(2, 5)]);
        var pairs = PreferenceFiles.ReadPairs(Folder.TripletJournal);
        Assert.Equal(2, pairs.Count);
        Assert.Equal([new Turn(Role.System, "be brief"), new Turn(Role.User, "what is the opposite of hot ?")], pairs[0].Prompt);
        Assert.Equal(("answer 101", "answer 201"), (pairs[0].Chosen, pairs[0].Rejected));
        await TripletLog.FinishAsync(Folder);
        Assert.Equal(pairs.Select(p => (string.Join('|', p.Prompt), p.Chosen, p.Rejected)),
            PreferenceFiles.ReadPairs(Folder.Triplets).Select(p => (string.Join('|', p.Prompt), p.Chosen, p.Rejected)));
    }

    [Fact]
    public async Task Files_from_before_they_had_the_columns_of_TRL_are_read()
    {
        await File.WriteAllTextAsync(Folder.TripletJournal, """
            {"RunStep":3,"Stage":"S","Step":2,"PromptIndex":1,"Match":0,"Prompt":"why ?","Chosen":"so .","Rejected":"no .","ChosenScore":0.75,"RejectedScore":0.25,"OrdersAgree":true,"PolicyVersion":1,"ChosenSeed":5,"RejectedSeed":-6,"PromptIds":[1,2],"ChosenIds":[3],"RejectedIds":[]}

            """);
        AssertEarlier(TripletLog.ReadLastStep(Folder, "S"));
        await ParquetSerializer.SerializeAsync([new EarlierRow()], Folder.Triplets);
        AssertEarlier(await TripletLog.ReadAll(Folder));
        var pair = Assert.Single(PreferenceFiles.ReadPairs(Folder.Triplets));
        Assert.Equal((new Turn(Role.User, "why ?"), "so .", "no ."), (pair.Prompt.Single(), pair.Chosen, pair.Rejected));

        static void AssertEarlier(IReadOnlyList<TripletRow> rows)
        {
            var row = Assert.Single(rows);
            Assert.Equal((3L, "S", 2, 1, 0), (row.RunStep, row.Stage, row.Step, row.PromptIndex, row.Match));
            Assert.Equal((0.75, 0.25, true, 0.0), (row.ChosenScore, row.RejectedScore, row.OrdersAgree, row.Prior));
            Assert.Equal((1L, 5L, -6L), (row.PolicyVersion, row.ChosenSeed, row.RejectedSeed));
            Assert.Equal([("user", "why ?"), ("assistant", "so ."), ("assistant", "no .")],
                row.Prompt.Concat(row.Chosen).Concat(row.Rejected).Select(t => (t.Role, t.Content)));
            Assert.Equal(["1 2", "3", ""], new[] { row.PromptIds, row.ChosenIds, row.RejectedIds }.Select(ids => string.Join(' ', ids)));
        }
    }

    [Fact]
    public async Task A_line_cut_short_is_left_out_and_the_next_begins_afresh()
    {
        using (var log = new TripletLog(Folder, 0))
            log.Write([Row(1, 0), Row(2, 0)]);
        var text = await File.ReadAllTextAsync(Folder.TripletJournal);
        await File.WriteAllTextAsync(Folder.TripletJournal, text[..^20]);
        using (var log = new TripletLog(Folder, 5))
            log.Write([Row(3, 0)]);
        await TripletLog.FinishAsync(Folder);
        Assert.Equal([1L, 3], (await ParquetSerializer.DeserializeAsync<TripletRow>(Folder.Triplets)).Data.Select(r => r.RunStep));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("null")]
    [InlineData("""{"run_step":1,"stage":null}""")]
    [InlineData("""{"RunStep":1,"Prompt":5}""")]
    public async Task A_line_that_was_damaged_is_an_error_that_names_it(string line)
    {
        using (var log = new TripletLog(Folder, 0))
            log.Write([Row(1, 0), Row(2, 0)]);
        var lines = await File.ReadAllLinesAsync(Folder.TripletJournal);
        await File.WriteAllLinesAsync(Folder.TripletJournal, [line, lines[1]]);
        Assert.StartsWith($"{Folder.TripletJournal}:1: the line was damaged",
            Assert.Throws<InvalidDataException>(() => new TripletLog(Folder, 2)).Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<InvalidDataException>(() => TripletLog.FinishAsync(Folder));
        Assert.False(File.Exists(Folder.Triplets));
    }

    [Fact]
    public async Task A_run_that_resumes_drops_what_comes_after_its_checkpoint()
    {
        using (var log = new TripletLog(Folder, 0))
            log.Write([Row(1, 0), Row(2, 0), Row(3, 0)]);
        using (var log = new TripletLog(Folder, 2))
            log.Write([Row(3, 9)]);
        await TripletLog.FinishAsync(Folder);
        Assert.Equal([(1L, 0), (2L, 0), (3L, 9)],
            (await ParquetSerializer.DeserializeAsync<TripletRow>(Folder.Triplets)).Data.Select(r => (r.RunStep, r.PromptIndex)));
    }

    [Fact]
    public async Task A_run_that_goes_on_although_another_execution_has_finished_it_keeps_what_was_there()
    {
        using (var log = new TripletLog(Folder, 0))
            log.Write([Row(1, 0), Row(2, 0), Row(3, 0)]);
        await TripletLog.FinishAsync(Folder);
        await TripletLog.ReopenAsync(Folder);
        using (var log = new TripletLog(Folder, 2))
            log.Write([Row(3, 9)]);
        await TripletLog.FinishAsync(Folder);
        Assert.Equal([(1L, 0), (2L, 0), (3L, 9)],
            (await ParquetSerializer.DeserializeAsync<TripletRow>(Folder.Triplets)).Data.Select(r => (r.RunStep, r.PromptIndex)));
    }

    [Fact]
    public async Task Without_a_journal_there_is_nothing_to_finish_and_what_is_there_stays()
    {
        await TripletLog.FinishAsync(Folder);
        Assert.False(File.Exists(Folder.Triplets));
        using (var log = new TripletLog(Folder, 0))
            log.Write([Row(1, 0)]);
        await TripletLog.FinishAsync(Folder);
        await TripletLog.FinishAsync(Folder);
        Assert.Single((await ParquetSerializer.DeserializeAsync<TripletRow>(Folder.Triplets)).Data);
    }

    private static TripletRow Row(long runStep, int prompt)
    {
        var triplet = TestRuns.Triplet(prompt, 1, version: 6);
        triplet = triplet with
        {
            Chosen = triplet.Chosen with { PolicyVersion = 8 },
            Rejected = triplet.Rejected with { Seed = ulong.MaxValue },
        };
        return TripletRow.Of(runStep, TestRuns.Batch("run", 7, prompt) with { Triplets = [triplet] },
            [new Turn(Role.System, "be brief"), new Turn(Role.User, triplet.Prompt)]).Single();
    }

    // As the columns were.
    private sealed class EarlierRow
    {
        public long RunStep { get; set; } = 3;
        public string Stage { get; set; } = "S";
        public int Step { get; set; } = 2;
        public int PromptIndex { get; set; } = 1;
        public int Match { get; set; }
        public string Prompt { get; set; } = "why ?";
        public string Chosen { get; set; } = "so .";
        public string Rejected { get; set; } = "no .";
        public double ChosenScore { get; set; } = 0.75;
        public double RejectedScore { get; set; } = 0.25;
        public bool OrdersAgree { get; set; } = true;
        public double Prior { get; set; }
        public long PolicyVersion { get; set; } = 1;
        public long ChosenSeed { get; set; } = 5;
        public long RejectedSeed { get; set; } = -6;
        public List<int> PromptIds { get; set; } = [1, 2];
        public List<int> ChosenIds { get; set; } = [3];
        public List<int> RejectedIds { get; set; } = [];
    }
}
