package import KafkaProtocol

/// A producer in one of its incarnations.
package struct ProducerIdentity: Sendable, Hashable {
    package let id: ProducerID
    package let epoch: ProducerEpoch

    package init(id: ProducerID, epoch: ProducerEpoch) {
        self.id = id
        self.epoch = epoch
    }
}

extension ProducerEpoch {
    /// The epoch of a new producer id.
    package static let first = ProducerEpoch(rawValue: 0)
    /// The last epoch that a producer is given; the one above it is left to fence it with.
    package static let lastGiven = ProducerEpoch(rawValue: .max - 1)

    /// Whether a producer with this epoch needs a new id for the next.
    package var isExhausted: Bool { self >= .lastGiven }

    /// The next epoch; it saturates at the maximum, which a log written by another broker may contain.
    package var next: ProducerEpoch {
        ProducerEpoch(rawValue: rawValue == .max ? .max : rawValue + 1)
    }
}
