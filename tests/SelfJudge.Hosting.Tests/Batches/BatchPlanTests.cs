using SelfJudge.Answering.Models;
using SelfJudge.Preferences.Templates;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Hosting.Tests.Batches;

public sealed class BatchPlanTests
{
    [Fact]
    public void A_stored_batch_keeps_its_judges_weights()
    {
        var model = new JudgeChoice { Form = JudgeForm.Probe, Relevance = 0.25 }
            .AppliedTo(NamedModel.Resolve(TestData.Path("llama"), "plain", null));
        var stored = BatchPlan.FromJson(BatchPlan.Of(new BatchModel("llama", model, 2)).ToJson());
        Assert.Contains("\"relevance_weight\":0.25", model.ProbeText());
        Assert.Equal(model.ProbeText(), stored.Models[0].Model.ProbeText());
    }
}
