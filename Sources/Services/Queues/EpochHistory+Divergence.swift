import KafkaProtocol
import LogEngine

extension EpochHistory {
    /// From where on the log of `earlier` and this one may have different records (KIP-279); nil if that is not known.
    ///
    /// Both are taken to grow in their last epoch. If they have no epoch in common, they count as equal before the
    /// first one that either remembers.
    func divergence(from earlier: EpochHistory) -> Offset? {
        let open = Offset(rawValue: .max)
        var epoch = earlier.latest?.epoch ?? .none
        while let own = endOffset(for: epoch, logEnd: open),
            let other = earlier.endOffset(for: own.epoch, logEnd: open)
        {
            if other.epoch == own.epoch { return min(own.startOffset, other.startOffset) }
            epoch = other.epoch
        }
        return nil
    }
}
