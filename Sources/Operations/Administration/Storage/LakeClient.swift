import Bytes
import ClusterMetadata
package import Configuration
package import KafkaClient
package import KafkaMessages
package import KafkaProtocol
import Encoding
import Security
package import ServiceMessages
package import Syscalls

/// Asks any broker about tables, and turns its refusals into failures with advice.
package struct LakeClient {
    package let client: KafkaClient
    /// The timeout sent to the broker; it is shorter than the client's, so that the broker can report what it waited
    /// for.
    private let timeoutMs: Int32
    private let lateAdvice: String

    /// The timeout of a status request; the broker waits half of it for the store, and then returns what it knows.
    private static let statusMs: Int32 = 10_000

    /// `whole` is the time that the client waits for an answer; `lateAdvice` says what to do if it is not enough.
    package init(_ client: KafkaClient, timeoutMs whole: Int32, lateAdvice: String) {
        self.client = client
        self.lateAdvice = lateAdvice
        timeoutMs = whole - min(whole / 10, 1000)
    }

    /// All tables that the user may see, described from the cluster's metadata alone.
    package func list() throws -> [TableReport] {
        try ask(.status, about: "")?.tables ?? []
    }

    /// All that is known of a table; nil if there is none.
    package func status(of name: String) throws -> TableReport? {
        try name.isEmpty ? nil : ask(.status, about: name)?.tables.first
    }

    /// Counts the rows that a retention would take from a topic's table and its histories.
    ///
    /// `old` is nil if the caller may not erase rows, or if the count takes longer than a status.
    package func rows(of topic: String, beforeMs time: Int64) throws -> (old: Int64?, all: Int64?) {
        // Retention takes nothing from an upsert table.
        let names = try list().filter { $0.topic == topic && $0.mode != "upsert" }.map(\.name)
        let all = try names.map { try status(of: $0).flatMap { $0.rows < 0 ? nil : $0.rows } }.total
        guard all != 0 else { return (0, 0) }
        var request = AskLakeRequest(
            .delete, table: topic, timeoutMs: min(timeoutMs, Self.statusMs))
        request.deletion.id = Uuid(high: .random(in: 0 ... .max), low: .random(in: 0 ... .max))
        request.deletion.condition = "timestamp < \(time)"
        request.deletion.isDryRun = true
        let reports = try client.ask(request).deletions.filter { names.contains($0.table) }
        return (reports.isEmpty ? nil : reports.reduce(0) { $0 + $1.rows }, all)
    }

    /// The tables that topics fill, by topic; empty if the request fails.
    package func filledTables() -> [String: TableReport] {
        let filled = ((try? list()) ?? []).filter { !$0.formats.isEmpty && $0.name == $0.topic }
        return Dictionary(filled.map { ($0.topic, $0) }) { first, _ in first }
    }

    /// The notice for a user who deletes a topic with a table.
    package static func notice(ofDeleted topic: String) -> String {
        "the table of \(topic) stays; `strom lake drop \(topic)` deletes it"
    }

    /// Brings the records before these offsets into their topics' lake tables, or throws; -1 stands for a partition's end.
    ///
    /// `option` is what lets the user delete them all the same.
    package func flush(
        before steps: [(partition: PartitionName, offset: Offset)], orElse option: String
    )
        throws
    {
        let listed: AskLakeResponse
        do throws(ClientError) {
            listed = try client.ask(AskLakeRequest(.status, table: "", timeoutMs: timeoutMs))
        } catch {
            guard case .notSupported = error else { throw error }
            return
        }
        for table in try checked(listed, about: "")?.tables ?? []
        where !table.formats.isEmpty && table.name == table.topic {
            let own = steps.filter { $0.partition.topic == table.topic }
            guard !own.isEmpty else { continue }
            let starts = try client.offsets(.beginning, of: own.map(\.partition))
            let ends = try client.offsets(.end, of: own.map(\.partition))
            func lacksRecords(_ report: TableReport?) -> Bool {
                own.contains { partition, offset in
                    guard let start = starts[partition]?.offset, let end = ends[partition]?.offset
                    else { return true }
                    let position: Int64 =
                        report?.nextOffsets.dropFirst(Int(partition.index)).first ?? 0
                    return max(position, start.rawValue)
                        < (offset < .zero ? end : min(offset, end)).rawValue
                }
            }
            guard lacksRecords(table) else { continue }
            var reason: String =
                "an open transaction keeps them out, which `\(commandLine("txn producers", table.topic))` shows"
            do {
                guard lacksRecords(try ask(.flush, about: table.topic)?.tables.first) else {
                    continue
                }
            } catch {
                reason = "its flush has failed: \((error as? Failure)?.sentence ?? "\(error)")"
            }
            throw Failure(
                "nothing is deleted, because the lake table of \(table.topic) lacks some of the records; \(reason)",
                advice: "Try again when the table has them. With \(option), it never gets them.")
        }
    }

    /// The topics that fill an upsert table.
    func upsertTopics() -> Set<String> { Set(filledTables().filter { $1.mode == "upsert" }.keys) }

    /// The warning for a topic that gets more partitions; nil unless it has an upsert table.
    package func splitWarning(for topic: String) -> String? {
        upsertTopics().contains(topic) ? "this \(Loss(.upsertKeys, of: topic).text)" : nil
    }

    /// Asks for a deletion until it has ended; it gives up only if the cluster fails for the client's whole timeout.
    package func delete(_ deletion: AskLakeRequest.Deletion, from name: String) throws
        -> [AskLakeResponse.Deletions]
    {
        var request = AskLakeRequest(.delete, table: name, timeoutMs: min(timeoutMs, Self.statusMs))
        request.deletion = deletion
        while true {
            let response = try client.retrying { () throws(ClientError) in
                let response = try client.ask(request)
                let code = ErrorCode(rawValue: response.errorCode)
                guard code == .leaderNotAvailable || code == .requestTimedOut else {
                    return response
                }
                throw .refused(code, subject: "table \(name)", message: response.errorMessage)
            }
            guard let reports = try checked(response, about: name)?.deletions else {
                throw Failure.noTable(name)
            }
            if !reports.isEmpty { return reports }
        }
    }

    /// Returns the offsets of a partition's committed records whose rows meet the condition of a deletion.
    ///
    /// `otherCount` counts the records that match only in bytes which are not in their rows.
    package func matches(
        of deletion: AskLakeRequest.Deletion, in log: Range<Offset>, of partition: PartitionName
    ) throws -> (offsets: RangeSet<Int64>, otherCount: Int64) {
        var request: AskLakeRequest = .init(.matches, table: partition.topic, timeoutMs: timeoutMs)
        request.deletion = deletion
        var runs: [Range<Int64>] = []
        var otherCount: Int64 = 0
        var next: Int64 = log.lowerBound.rawValue
        while next < log.upperBound.rawValue {
            request.partitions = [
                .init(index: partition.index, nextOffset: next, endOffset: log.upperBound.rawValue)
            ]
            let response: AskLakeResponse = try client.withLeader(
                of: partition.index, topic: partition.topic
            ) { [request] broker, _ throws(ClientError) in
                let response: AskLakeResponse = try broker.ask(request)
                if response.errorCode == ErrorCode.leaderNotAvailable.rawValue {
                    try client.check(
                        response.errorCode, "partition \(partition)", response.errorMessage)
                }
                return response
            }
            guard let report = try checked(response, about: partition.topic)?.partitions.first
            else {
                throw Failure.noTable(partition.topic)
            }
            runs += stride(from: 1, to: report.runs.count, by: 2).map {
                report.runs[$0 - 1]..<max(report.runs[$0 - 1], report.runs[$0])
            }
            otherCount += response.deletions.first?.hiddenRows ?? 0
            next = report.isAtEnd ? .max : report.nextOffset
        }
        return (RangeSet(runs), otherCount)
    }

    /// Takes records of a topic from all readers of rows.
    package func hide(_ records: OffsetRuns, of topic: String) throws {
        var request: AskLakeRequest = .init(.hide, table: topic, timeoutMs: timeoutMs)
        request.hiddenRecords = records.bytes
        guard let revision = try checked(client.ask(request), about: topic)?.tables.first?.version
        else { throw Failure.noTable(topic) }
        try client.awaitDeletions(upTo: revision, of: topic)
    }

    /// The answer; nil if there is no such table.
    package func ask(_ operation: LakeOperation, about name: String) throws -> AskLakeResponse? {
        let time = operation == .status ? min(timeoutMs, Self.statusMs) : timeoutMs
        let response: AskLakeResponse
        do throws(ClientError) {
            response = try client.ask(AskLakeRequest(operation, table: name, timeoutMs: time))
        } catch {
            guard case .notSupported(let address, _) = error else { throw error }
            throw Failure(
                "the broker at \(address) has no tables",
                advice: "It is an older version of Strom, or no Strom. Upgrade it, or name "
                    + "another broker with --bootstrap HOST:PORT.")
        }
        // The refusal does not say which permission is missing.
        if response.errorCode == ErrorCode.topicAuthorizationFailed.rawValue,
            [.flush, .settle].contains(operation)
        {
            try require(operation, on: name)
        }
        return try checked(response, about: name)
    }

    /// Throws unless the user may flush or settle the table of a topic.
    package func require(_ operation: LakeOperation, on topic: String) throws(ClientError) {
        try client.require(operation == .settle ? .alter : .read, onTopics: [topic])
    }

    private func checked(_ response: AskLakeResponse, about name: String) throws -> AskLakeResponse?
    {
        let code = ErrorCode(rawValue: response.errorCode)
        let subject = name.isEmpty ? "tables" : "table \(name)"
        let sentence = "\(subject): \(response.errorMessage ?? code.description)"
        switch code {
        case .none: return response
        case .unknownTopicOrPartition: return nil
        case .requestTimedOut: throw Failure(sentence, advice: lateAdvice)
        case .kafkaStorageError, .leaderNotAvailable:
            throw Failure(
                sentence,
                advice: "`strom lake status` and `strom cluster status` show the problems.")
        default: throw ClientError.refused(code, subject: subject, message: response.errorMessage)
        }
    }
}

extension Failure {
    /// No topic of this name fills a table.
    package static func noFilledTable(_ name: String) -> Failure {
        Failure("there is no topic \(name) with strom.lake", advice: noTable(name).advice)
    }

    /// No table has this name.
    package static func noTable(_ name: String) -> Failure {
        Failure(
            "table \(name) does not exist",
            advice: "`strom lake status` shows all tables; "
                + "`strom config set --topic \(name) strom.lake=iceberg` gives a topic one.")
    }
}
