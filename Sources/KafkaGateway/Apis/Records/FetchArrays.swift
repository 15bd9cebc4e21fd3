import KafkaMessages

/// The arrays in which an event loop works on a fetch, so that a steady flow of fetches allocates none of them.
///
/// Each is given back before the loop turns to another request. A fetch that waits holds none.
struct FetchArrays {
    var targets: SpareArrays<FetchTarget> = SpareArrays()
    var parts: SpareArrays<FetchReading.Part> = SpareArrays()
    var outcomes: SpareArrays<FetchOutcome> = SpareArrays()
    var topics: SpareArrays<FetchResponse.Responses> = SpareArrays()
    var partitions: SpareArrays<FetchResponse.Responses.Partitions> = SpareArrays()
}
