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
        /// A compacted topic gets more partitions.
        case keys
        case replicas
        case offsets
        case password
        case permission
        case denial
        /// A resource loses its last ACL, and brokers are known to open such a resource or may do so.
        case lastAcl(isKnown: Bool)
        case ownAccess
    }

    package let cause: Cause
    /// The topic, group, user or ACL; nil for topics that the caller may not see.
    package let subject: String?
    /// How many records, rows or offsets go at most, and how many there are; nil if that is not known.
    package var count: Int64?
    package var total: Int64?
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
    package var isPressing: Bool { count != 0 || isSideEffect }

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
        case .keys:
            return (
                "send",
                "keys of \(name) to other partitions, away from their old records\(amount("record")); "
                    + "`strom topic rescale` moves those too"
            )
        case .replicas: return ("delete", "replicas of \(name)")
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
        case .settings, .unknown, .topic, .oldestRecords, .keys, .replicas: true
        case .offsets, .password, .permission, .denial, .lastAcl, .ownAccess: false
        }
    }

    private var causeName: String {
        switch cause {
        case .settings(let loss): loss.names.cause
        case .unknown: "unknown"
        case .topic: "topic"
        case .oldestRecords: "records"
        case .keys: "keys"
        case .replicas: "replicas"
        case .offsets: "offsets"
        case .password: "password"
        case .permission: "permission"
        case .denial: "denial"
        case .lastAcl: "lastAcl"
        case .ownAccess: "ownAccess"
        }
    }
}
