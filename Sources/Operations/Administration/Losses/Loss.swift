package import Encoding

/// Something that a change would destroy or open.
package struct Loss {
    /// What happens.
    package enum Cause {
        /// New settings delete records.
        case settings(RecordLoss)
        /// A setting changes, and what that deletes cannot be found out.
        case unknown(setting: String)
        case topic
        case oldestRecords
        /// A partition gets a leader that was not in sync.
        case uncleanElection
        /// A compacted topic gets more partitions; Apache Kafka has no rescaling.
        case keys(canRescale: Bool)
        /// A topic with an upsert table gets more partitions.
        case upsertKeys
        case replicas
        /// A table goes with its records and its schemas.
        case table
        case truncation
        case rows
        /// `hasHistory` if a changelog or a binlog may go with it.
        case lakeTable(hasHistory: Bool)
        case lakeRows
        case erasure
        /// Versions of a subject.
        case schemas(isPermanent: Bool)
        case offsets
        /// Other offsets take their place, so that the group skips and repeats so many records.
        case reset(skipped: Int64, repeated: Int64)
        /// A transaction is aborted; `isPrepared` is nil if the coordinators do not say.
        case transaction(isPrepared: Bool?, inOnePartition: Bool)
        case password
        case permission
        case denial
        /// A resource loses its last ACL, and brokers are known to open such a resource or may do so.
        case lastAcl(isKnown: Bool)
        case ownAccess
        /// The HTTP API has found it, and this is its ``text``.
        case reported(String)
    }

    package let cause: Cause
    /// The name of what it happens to; nil for topics that the caller may not see.
    package let subject: String?
    /// How many records, rows, offsets or versions go at most, and how many there are; nil if that is not known.
    package var count: Int64?
    package var total: Int64?
    /// The count of each partition whose leader has answered, for the oldest records.
    package var partitionCounts: [Int32: Int64] = [:]
    /// Whether a script must accept it, because the change does not say that it does this.
    package var isSideEffect: Bool = false

    package init(
        _ cause: Cause, of subject: String?, count: Int64? = nil, total: Int64? = nil,
        isSideEffect: Bool = false
    ) {
        self.cause = cause
        self.subject = subject
        self.count = count
        self.total = total
        self.isSideEffect = isSideEffect
    }

    /// False if it deletes nothing now, and nothing that the cluster depends on later.
    package var isPressing: Bool {
        switch cause {
        // These also take schemas, snapshots, rows in the lake or a producer's epoch, which their counts leave out.
        case .table, .truncation, .lakeTable, .erasure, .transaction, .reported: true
        default: count != 0 || isSideEffect
        }
    }

    /// What the change does, as the rest of a sentence that begins with "this".
    package var text: String { "\(phrase.verb)\(phrase.verb == "can" ? "" : "s") \(phrase.rest)" }

    /// The same for a dry run.
    package var conditionalText: String {
        "\(phrase.verb == "can" ? "could" : "would \(phrase.verb)") \(phrase.rest)"
    }

    private var phrase: (verb: String, rest: String) {
        let name: String = subject ?? "topics that you may not see"
        switch cause {
        case .settings(let loss):
            let noun: String = ["table", "expiry"].contains(loss.names.cause) ? "row" : "record"
            return ("delete", "the \(noun)s of \(name) \(loss.names.which)" + amount(noun))
        case .unknown(let setting):
            return ("can", "delete records of \(name) that \(setting) has kept")
        case .topic: return ("delete", "\(name) with all its records" + amount("record"))
        case .oldestRecords: return ("delete", "the oldest records of \(name)" + amount("record"))
        case .uncleanElection:
            return ("can", "lose the newest records of \(name), which its new leader may lack")
        case .keys(let canRescale):
            return (
                "send",
                "keys of \(name) to other partitions, away from their old records\(amount("record"))"
                    + (canRescale ? "; `strom topic rescale` moves those too" : "")
            )
        case .upsertKeys:
            return (
                "send",
                "keys of \(name) to other partitions, so that they keep their old rows in its upsert table, "
                    + "even after a tombstone; `strom lake verify \(name)` names them"
            )
        case .replicas: return ("delete", "replicas of \(name)")
        case .table:
            return ("delete", "the table \(name) with its schemas and records" + amount("record"))
        case .truncation: return ("delete", "all rows and records of \(name)" + amount("record"))
        case .rows: return ("delete", "the matching rows of \(name)" + amount("row"))
        case .lakeTable(let hasHistory):
            return (
                "delete",
                "the lake table \(name) with its snapshots and rows" + amount("row")
                    + (hasHistory ? ", and its changelog and binlog, if it has them" : "")
            )
        case .lakeRows: return ("delete", "all rows of the lake table \(name)" + amount("row"))
        case .erasure:
            return (
                "erase", "the matching rows of \(name)\(amount("row")), and its earlier snapshots"
            )
        case .schemas(let isPermanent):
            return (
                "delete",
                "schemas of \(name)" + amount("version")
                    + (isPermanent ? " for good, so that their records can no longer be read" : "")
            )
        case .reset(let skipped, let repeated):
            return (
                "replace",
                "the offsets of group \(name)\(amount("offset")), so that it skips "
                    + "\(Count.of(Int(skipped), "record")) and reads \(repeated) again"
            )
        case .transaction(let isPrepared, let inOnePartition):
            let harm: String =
                inOnePartition ? "its commit would succeed without them" : "its job counts on them"
            let warning: String =
                switch isPrepared {
                case true?: "; it is prepared, not stuck, and \(harm)"
                case false?: ""
                case nil:
                    "; the coordinators do not say whether it is prepared, and if it is, \(harm)"
                }
            return (
                "discard",
                "the records of the transaction \(inOnePartition ? "in" : "of") \(name)\(amount("record"))\(warning)"
            )
        case .offsets: return ("delete", "the offsets of group \(name)" + amount("offset"))
        case .password: return ("delete", "the password of \(name)")
        case .permission: return ("revoke", name)
        case .denial: return ("lift", name)
        case .lastAcl(let isKnown):
            return (
                "remove",
                "the last ACL of \(name), which opens it to everybody"
                    + (isKnown ? "" : " if the brokers have allow.everyone.if.no.acl.found=true")
            )
        case .ownAccess: return ("can", "lock you out, by \(name)")
        case .reported(let text):
            let verb: Substring = text.prefix { $0 != " " }
            return (
                String(verb.last == "s" ? verb.dropLast() : verb),
                String(text.dropFirst(verb.count + 1))
            )
        }
    }

    /// A row of a preview.
    package var json: JSON {
        .object([
            ("topic", JSON(isOfTopic ? subject : nil)), ("cause", .string(causeName)),
            ("records", JSON(known: count)), ("total", JSON(known: total)), ("text", .string(text)),
        ])
    }

    private func amount(_ noun: String) -> String {
        guard let count else { return "" }
        guard count > 0 else { return " (none now)" }
        guard let total else { return " (up to \(Count.of(Int(count), noun)))" }
        return " (up to \(count) of \(Count.of(Int(total), noun)))"
    }

    private var isOfTopic: Bool {
        switch cause {
        case .settings, .unknown, .topic, .oldestRecords, .keys, .upsertKeys, .replicas, .table,
            .truncation, .rows:
            true
        case .uncleanElection, .lakeTable, .lakeRows, .erasure, .schemas, .offsets, .reset,
            .transaction,
            .password, .permission,
            .denial, .lastAcl, .ownAccess, .reported:
            false
        }
    }

    private var causeName: String {
        switch cause {
        case .settings(let loss): loss.names.cause
        case .unknown, .reported: "unknown"
        case .topic: "topic"
        case .oldestRecords, .uncleanElection: "records"
        case .keys, .upsertKeys: "keys"
        case .table, .truncation, .rows, .lakeTable, .lakeRows, .erasure: "rows"
        case .schemas: "schemas"
        case .transaction: "transaction"
        case .replicas: "replicas"
        case .offsets, .reset: "offsets"
        case .password: "password"
        case .permission: "permission"
        case .denial: "denial"
        case .lastAcl: "lastAcl"
        case .ownAccess: "ownAccess"
        }
    }
}

extension [Loss] {
    /// Reads the member `losses` in the answer to a dry run of the HTTP API.
    package init(reportedIn answer: JSON) {
        let texts: [String] = answer["losses"]?.items?.compactMap { $0["text"]?.string } ?? []
        self = texts.map { Loss(.reported($0), of: nil) }
    }

    /// The answer of a preview, which leaves out what deletes nothing now.
    package var preview: JSON { .array(filter(\.isPressing).map(\.json)) }
}
