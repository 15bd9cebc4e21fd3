/// A schema registry as a value: records of `_schemas` make its state, and requests read it.
///
/// Answers are `mutating` only because they fill caches. One can take as long as parsing and comparing schemas does.
package struct Registry: Sendable {
    /// Says whether the principal has a right.
    package typealias Rights = (RegistryRight) -> Bool

    /// What a request that may change something comes to.
    package struct Decision: Sendable {
        /// To be given once all batches are committed.
        package let answer: RegistryAnswer
        /// To be appended in this order, each as one batch of less than 1 MiB. It is safe to stop behind any of them.
        package let batches: [[RegistryRecord]]
    }

    /// An empty registry, which gives this id at `/v1/metadata/id`.
    package init(clusterID: String) {}

    /// The bytes that it holds, roughly.
    package var memory: Int { 0 }

    /// Applies the next record of the topic, and says why if it was skipped.
    package mutating func apply(_ record: RegistryRecord, at offset: Int64) -> String? { nil }

    /// Answers a request that changes nothing; lists have only what the principal may see.
    package mutating func answer(_ request: RegistryRequest, allowing rights: Rights)
        -> RegistryAnswer
    {
        RegistryAnswer(error: 404, "HTTP 404 Not Found")
    }

    /// Decides any request without applying its records.
    ///
    /// All records of the topic must have been applied, also those of the decision before.
    package mutating func decide(_ request: RegistryRequest, allowing rights: Rights) -> Decision {
        Decision(answer: answer(request, allowing: rights), batches: [])
    }
}
