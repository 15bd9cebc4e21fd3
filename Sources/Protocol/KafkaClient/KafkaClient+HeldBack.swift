package import KafkaProtocol

extension KafkaClient {
    /// Finds the committed records that an open transaction holds back from readers of committed records.
    ///
    /// `unstable` reaches from the last stable offset to the high watermark. Often all its records are of transactions that
    /// are still open, as beside a Flink sink, and a reader that stops before them has missed nothing. `admits` is asked
    /// for the memory of each fetch, and `proceed` can end the search by throwing.
    ///
    /// - Returns: the offset after the last such record, or the start of the range if there is none.
    package func committedEnd(
        in unstable: Range<Offset>, of partition: PartitionName, admits: ((Int) -> Bool)? = nil,
        proceed: (_ end: Offset) throws -> Void = { _ in }
    ) throws -> Offset {
        var end: Offset = unstable.lowerBound
        var next: Offset = unstable.lowerBound
        var transactionEnds: [ProducerID: Offset] = [:]
        while next < unstable.upperBound {
            try proceed(end)
            let before: Offset = next
            try fetch(
                topic: partition.topic, partition: partition.index, from: next, maxWaitMs: 500,
                maxBytes: 1 << 20, admits: admits
            ).forEachBatch { header, aborts in
                next = max(next, header.nextOffset)
                guard header.baseOffset < unstable.upperBound else { return }
                if header.isControl {
                    let last: Offset? = transactionEnds.removeValue(forKey: header.producerID)
                    if let last, !aborts { end = max(end, last) }
                } else if header.isTransactional {
                    transactionEnds[header.producerID] = header.nextOffset
                } else {
                    end = header.nextOffset
                }
            }
            // What cannot be examined may be committed.
            guard next > before else { return unstable.upperBound }
        }
        return end
    }
}
