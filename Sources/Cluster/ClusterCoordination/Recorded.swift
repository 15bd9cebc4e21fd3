package import KafkaProtocol

/// A coordinator's result, with the offset that must be committed before the client may receive it.
///
/// The offset belongs to the coordinator's own partition.
package struct Recorded<Value: Sendable>: Sendable {
    package let value: Value
    package let goal: Offset

    package init(value: Value, goal: Offset) {
        self.value = value
        self.goal = goal
    }
}
