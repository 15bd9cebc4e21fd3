package import KafkaMessages

/// What a ControlTable request asks of the controller.
package enum TableAction: Int8, Sendable {
    /// Tells how far a rescaling has come, or which partitions of a merged table have stopped.
    case describe
    case rescale
    case cancel
    /// Lets the stopped partitions of a merged table go on.
    case resume
    /// The leader of derived partitions tells how far they have come.
    case report
    /// Ends the alert about the changes that a merged table has skipped.
    case acknowledge
    /// Lets each partition that has stopped before a change skip that change.
    case skip
}

extension ControlTableRequest {
    /// Creates a request about the topic of this name.
    package init(_ action: TableAction, topic: String) {
        self.init()
        self.action = action.rawValue
        self.topic = topic
    }
}
