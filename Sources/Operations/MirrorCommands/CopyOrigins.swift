import KafkaClient
import Mirroring
import Security

/// Which ACLs or quotas of the new cluster came from one source; only those may be removed again.
///
/// Each has an entry `KIND/SOURCE/DIGEST` for as long as the source has it, or its copy outlives it.
struct CopyOrigins {
    /// What is known of an ACL or a quota that the source has had.
    struct Origin: Equatable {
        /// False if the new cluster had it before: it may be that cluster's own, or a copy that 0.5.0 made.
        var isCopied: Bool
        /// Whether the source has removed it, and the new cluster allows more because of it.
        var isRevoked: Bool = false
    }

    private let prefix: String
    private var own: [String: Origin] = [:]
    /// Those that another source still has.
    private var others: [String: Origin] = [:]

    /// `kind` is `acl` or `quota`, and `source` the id of the other cluster.
    init(_ kind: String, of source: String, in entries: [String: String]) {
        prefix = "\(kind)/\(source)/"
        for (key, value) in entries where key.hasPrefix("\(kind)/") {
            let digest: String = String(key.split(separator: "/").last ?? "")
            let origin: Origin = Origin(
                isCopied: value.hasPrefix("copied"), isRevoked: value.hasSuffix("revoked"))
            if key.hasPrefix(prefix) {
                own[digest] = origin
            } else if !origin.isRevoked, others[digest]?.isCopied != true {
                others[digest] = origin
            }
        }
    }

    var isEmpty: Bool { own.isEmpty }

    var hasRevoked: Bool { own.values.contains(where: \.isRevoked) }

    /// Nil if this source is not known to have had it.
    subscript(text: String) -> Origin? { own[Self.digest(text)] }

    /// Whether another source has it too.
    func isShared(_ text: String) -> Bool { others[Self.digest(text)] != nil }

    /// The origin of something that the source has now; `isPresent` says that the new cluster has it too.
    func origin(ofOriginal text: String, isPresent: Bool) -> Origin {
        let digest: String = Self.digest(text)
        return Origin(
            isCopied: !isPresent || own[digest]?.isCopied == true
                || others[digest]?.isCopied == true)
    }

    /// Replaces the origins, and returns the changes that store them.
    mutating func replace(by origins: [(text: String, origin: Origin)]) -> MirrorCheckpoints.Changes
    {
        let old: [String: Origin] = own
        own = Dictionary(origins.map { (Self.digest($0), $1) }) { $1 }
        var changes: MirrorCheckpoints.Changes = [:]
        for digest in Set(old.keys).union(own.keys) where old[digest] != own[digest] {
            let value: String? = own[digest].map {
                ($0.isCopied ? "copied" : "found") + ($0.isRevoked ? " revoked" : "")
            }
            changes.updateValue(value, forKey: prefix + digest)
        }
        return changes
    }

    /// FNV-1a with 64 bits, which keeps the entries short however long the names are.
    private static func digest(_ text: String) -> String {
        let hash: UInt64 = text.utf8.reduce(0xCBF2_9CE4_8422_2325) {
            ($0 ^ UInt64($1)) &* 0x100_0000_01B3
        }
        return String(hash, radix: 36)
    }
}
