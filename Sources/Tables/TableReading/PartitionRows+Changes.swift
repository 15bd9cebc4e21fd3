import ClusterMetadata
import Fields
import KafkaClient
import KafkaMessages
import KafkaProtocol
import LakeColumns
import RecordText
import RowPages
import SchemaFormats

/// The changes of a topic with `strom.changes`, whose key index knows the row that each record has replaced.
extension PartitionRows {
    func changes() throws -> EncodedRows {
        var question: LookUpKeysRequest = LookUpKeysRequest()
        question.topic = table.topic.name
        question.partitions = [partition]
        question.timeoutMs = 3000
        question.changesFrom = from?.rawValue ?? -1
        question.changesTo = end.rawValue
        question.snapshotOffset = request.snapshot?.rawValue ?? -1
        var response: LookUpKeysResponse = try ask(question)
        if let from, response.nextChange == from.rawValue, try hasRecords(at: from) {
            response = try ask(question)
        }
        try table.memory.need(response.memoryByteCount, for: .record)
        try table.loadColumns()
        try noteKeys(of: response.hits)
        return try answer { page in
            next = Offset(rawValue: response.nextChange)
            let hits: [LookUpKeysResponse.Hits] = response.hits
            // An old row precedes the record that replaces it. A page never ends between them, since the next one can
            // only begin at an offset.
            for index in hits.indices where !hits[index].isReplaced {
                guard !page.isFull else { return next = Offset(rawValue: hits[index].offset) }
                try add(
                    hits[index],
                    replacing: index > 0 && hits[index - 1].isReplaced ? hits[index - 1] : nil,
                    to: page)
            }
        }
    }

    /// Notes the keys of a snapshot, because this broker's indexer may not have read them since its start.
    private func noteKeys(of hits: [LookUpKeysResponse.Hits]) throws {
        guard from ?? .zero < request.snapshot ?? .zero else { return }
        var notes: KeyStatistics = table.newNotes(partition)
        let keys: TopicKeys = TopicKeys(table.supplier(of: .key))
        for hit in hits {
            guard let key = hit.key else { continue }
            _ = try keys.identity(of: key)
            unsafe notes.add(key.span.bytes, keys.form == .bytes ? nil : keys.form, at: hit.offset)
        }
        table.source.note(notes)
    }

    /// Waits for records as a consumer does.
    private func hasRecords(at offset: Offset) throws -> Bool {
        do { return try !fetch(from: offset, maxBytes: 1).isEmpty } catch ClientError.refused(
            .offsetOutOfRange, _, _)
        {
            throw gone("ends before offset \(offset)")
        }
    }

    func ask(_ question: LookUpKeysRequest) throws -> LookUpKeysResponse {
        let response: LookUpKeysResponse = try table.source.ask(question, in: partition)
        let reason: String = "topic \(question.topic): \(response.errorMessage ?? "")"
        switch ErrorCode(rawValue: response.errorCode) {
        case .none:
            try table.requirePartitions(count: Int(response.partitionCount))
            return response
        case .offsetOutOfRange:
            throw TableReadError(
                .offsetsLost, reason,
                advice:
                    "Begin again with a new snapshot. A higher min.compaction.lag.ms gives readers more time."
            )
        case .invalidConfig: throw TableReadError(.conflict, reason)
        case let code:
            throw ClientError.refused(code, subject: name, message: response.errorMessage)
        }
    }

    private func add(
        _ new: LookUpKeysResponse.Hits, replacing old: LookUpKeysResponse.Hits?, to page: RowPage
    ) throws {
        try new.show(key: new.key, in: partition) { record, cause in
            let deletes: Bool = try page.deletes(record, at: cause)
            var change: RowPage.Change = .insert
            try old?.show(key: old?.key ?? new.key, in: partition) { before, place in
                guard try !page.deletes(before, at: place) else { return }
                try page.add(
                    before, at: place, as: deletes ? .delete : .updateBefore, causedBy: cause)
                change = .updateAfter
            }
            if !deletes { try page.add(record, at: cause, as: change, causedBy: cause) }
        }
    }
}

extension LookUpKeysResponse {
    /// About what it takes in memory, with the frame that it was read from.
    var memoryByteCount: Int {
        let listed: Int = keys.reduce(0) { $0 + 64 + 2 * $1.key.count }
        return hits.reduce(listed) { $0 + 256 + 2 * ($1.body.count + ($1.key?.count ?? 0)) }
    }
}

extension LookUpKeysResponse.Hits {
    /// Shows its record; an index does not keep leader epochs.
    func show(
        key: [UInt8]?, in partition: Int32, _ look: (borrowing Record, RowOrigin) throws -> Void
    ) throws {
        let place: RowOrigin = RowOrigin(
            partition: partition, leaderEpoch: -1, offset: offset, timestamp: timestamp)
        guard try Record.show(key: key, body: body, to: { try look($0, place) }) else {
            throw TableReadError(
                .damagedIndex,
                "the index has a damaged entry for offset \(offset) of partition \(partition)")
        }
    }
}
