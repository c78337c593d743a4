namespace SelfJudge.Runs.Folders;

internal static class ReaderFile
{
    extension(RunFolder run)
    {
        /// <summary>Says by which rules the run reads its data files. Runs of version 0.3.0 and earlier lack it.</summary>
        public string DataReader => Path.Combine(run.Path, "data-reader.json");
    }
}
