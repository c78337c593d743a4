namespace SelfJudge.Preferences.Settings;

/// <summary>What each revision changes. Other code asks for a rule by name, and never compares revisions.</summary>
internal readonly record struct RevisionRules(int Number)
{
    /// <summary>Of a data folder, only the training split is read.</summary>
    public bool ReadsTrainingSplit => Number >= Revisions.Second;

    /// <summary>Transcripts become dialogues, and labels beside answers are read.</summary>
    public bool NormalizesRows => Number >= Revisions.Second;

    /// <summary>UltraFeedback's answers of equal rating give no pair.</summary>
    public bool SkipsEqualRatings => Number >= Revisions.Second;

    public bool SkipsPairsEqualOnceCut => Number >= Revisions.Second;

    public bool ReshufflesEpochs => Number >= Revisions.Second;

    /// <summary>The learning rate reaches zero after the last step, not in it.</summary>
    public bool LearnsInLastStep => Number >= Revisions.Second;

    /// <summary>Steps that only gather samples do not use up the learning rate's schedule.</summary>
    public bool SchedulesAfterGathering => Number >= Revisions.Second;

    /// <summary>The backward pass uses the logits of the forward pass.</summary>
    public bool KeepsLogits => Number >= Revisions.Second;

    /// <summary>Policy gradients use the sampling temperature, and shuffle their mini-batches.</summary>
    public bool LearnsAsSampled => Number >= Revisions.Second;

    /// <summary>A sample that had a bye plays in the next round.</summary>
    public bool RotatesByes => Number >= Revisions.Second;

    /// <summary>Rejection sampling takes log-odds for rewards, not likelihoods.</summary>
    public bool AcceptsByLogOdds => Number >= Revisions.Second;

    /// <summary>A system column and other parts of a prompt are read in any layout.</summary>
    public bool ReadsWholeRows => Number >= Revisions.Third;

    public bool AddsSyntheticNegatives => Number >= Revisions.Third;

    public bool StopsOnDrift => Number >= Revisions.Third;

    public bool SharesPasses => Number >= Revisions.Third;

    public bool HidesThoughtsFromJudges => Number >= Revisions.Third;

    /// <summary>Answers that stop depending on their prompts count as drift.</summary>
    public bool WatchesRelevance => Number >= Revisions.Fourth;

    public bool ReadsToolColumns => Number >= Revisions.Fourth;

    /// <summary>A row that its own columns call a tie gives no pair.</summary>
    public bool SkipsMarkedTies => Number >= Revisions.Fourth;

    /// <summary>Graders get a table's numbers and lists as such, not as text.</summary>
    public bool TypesGraderColumns => Number >= Revisions.Fourth;

    /// <summary>Answers are taught after the same template text after which they are sampled.</summary>
    public bool TeachesAsAsked => Number >= Revisions.Fourth;

    /// <summary>A plan goes by the length of the model's own answers, not by that of the data's.</summary>
    public bool PlansByOwnAnswers => Number >= Revisions.Fourth;

    /// <summary>Unless told otherwise, <c>align</c> judges by a probe.</summary>
    public bool AlignsByProbe => Number >= Revisions.Fourth;

    /// <summary><c>align</c> takes over a model's judge, and a run keeps its probe's pairs for later runs.</summary>
    public bool ContinuesRuns => Number >= Revisions.Fifth;

    /// <summary>The length that <c>align</c> chose for training does not limit later answers.</summary>
    public bool GivesWholeAnswers => Number >= Revisions.Fifth;

    /// <summary>A stage settles at its distance instead of swinging around it.</summary>
    public bool DampsDistance => Number >= Revisions.Fifth;

    /// <summary>Without <c>rollout.shards</c>, every host that can hold the model samples and judges.</summary>
    public bool UsesAllHosts => Number >= Revisions.Fifth;

    /// <summary>A probe has rules for any script that give way to its labels, and is measured as a whole.</summary>
    public bool ReviewsProbe => Number >= Revisions.Fifth;

    /// <summary>On a GPU, <c>align</c> makes larger batches and steps, and fewer checkpoints.</summary>
    public bool SizesForCard => Number >= Revisions.Fifth;

    /// <summary>Along a line of runs, prompts keep their side of the split, and drift adds up.</summary>
    public bool InheritsHistory => Number >= Revisions.Sixth;

    /// <summary>A continued run that is clearly worse, or has drifted, hands on the model that it began with.</summary>
    public bool RejectsHarmfulRuns => Number >= Revisions.Sixth;

    /// <summary>A single answer that is neither a text nor turns is learned as its JSON.</summary>
    public bool ReadsJsonAnswers => Number >= Revisions.Sixth;

    /// <summary>A workbook's row with an error such as #N/A is not learned.</summary>
    public bool SkipsErrorCells => Number >= Revisions.Sixth;

    /// <summary>A named system column that no row has is an error, not a note.</summary>
    public bool RequiresNamedColumns => Number >= Revisions.Sixth;

    /// <summary>A continued run is also rejected if it is clearly worse than the best run of its line.</summary>
    public bool GuardsLine => Number >= Revisions.Seventh;

    /// <summary>A task's judge knows the sheet's columns, and reads each value whole.</summary>
    public bool ReadsCells => Number >= Revisions.Seventh;

    /// <summary>A new task, like a continued one, learns no other answer to an input that has a correction.</summary>
    public bool BeginsWithCorrections => Number >= Revisions.Seventh;

    /// <summary>Totals, remarks and further header rows are no data, and merged cells count for each row.</summary>
    public bool ReadsSheetStructure => Number >= Revisions.Seventh;

    /// <summary>A named column of single answers may hold any JSON value.</summary>
    public bool ReadsNamedJsonAnswers => Number >= Revisions.Seventh;

    /// <summary>A plan leaves out variants, placeholders, needless columns and a few overlong examples.</summary>
    public bool SurveysSheets => Number >= Revisions.Seventh;

    /// <summary>A long text that several rows of a sheet have is one example.</summary>
    public bool LearnsSharedTextsOnce => Number >= Revisions.Seventh;

    /// <summary>Unless asked, the export of a task has no examples, rare words or local paths.</summary>
    public bool ExportsNoExamples => Number >= Revisions.Seventh;

    /// <summary>A record gets a person's text back, and returned results get new answers for unchecked ones.</summary>
    public bool KeepsPeoplesTexts => Number >= Revisions.Seventh;

    public bool IsEarlierThan(RevisionRules other) => Number < other.Number;
}
