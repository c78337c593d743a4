namespace SelfJudge.Modeling.Learning;

/// <summary>The kind of scalar head that a model in training has besides its vocabulary head.</summary>
public enum ScalarHead
{
    None,

    /// <summary>It scores whole responses, and is saved with the model.</summary>
    Reward,

    /// <summary>It predicts the return at every token (PPO). It is kept in checkpoints, not in the model that is saved.</summary>
    Value,
}
