import Administration
import KafkaClient

/// Gives the new cluster the quotas of the old one, and removes the copies of those that are gone.
struct MirroredQuotas {
    /// One value of an entity.
    private struct Quota: Hashable, CustomStringConvertible {
        let entity: [QuotaPart]
        let key: String

        var description: String {
            "\(key) of "
                + entity.map { "\($0.kind.rawValue) \($0.name ?? "(default)")" }
                .joined(separator: ", ")
        }
    }

    private let target: KafkaClient
    private let originals: [Quota: Double]
    private let present: [Quota: Double]

    /// Reads both clusters; the new one only if the old one has or had quotas.
    init(source: KafkaClient, target: KafkaClient, hadAny: Bool = false) throws(ClientError) {
        self.target = target
        originals = try Self.quotas(of: source, .old)
        present = originals.isEmpty && !hadAny ? [:] : try Self.quotas(of: target, .new)
    }

    /// How many entities lack one of their quotas in the new cluster.
    var missingCount: Int { Set(missing.keys.map(\.entity)).count }

    /// The quotas of the old cluster, as ``CopyOrigins`` knows them.
    var texts: [String] { originals.keys.map(\.description) }

    private var missing: [Quota: Double] { originals.filter { present[$0] != $1 } }

    /// Changes the quotas, and names those that stay although the old cluster has removed them.
    ///
    /// `store` is given their origins before a change, so that no copy is ever without one.
    func follow(
        _ known: CopyOrigins,
        store: ([(text: String, origin: CopyOrigins.Origin)]) throws(ClientError) -> Void
    ) throws(ClientError) -> MirrorGaps {
        var origins: [(text: String, origin: CopyOrigins.Origin)] = originals.map {
            ("\($0)", known.origin(ofOriginal: "\($0)", isPresent: present[$0] == $1))
        }
        var changes: [[QuotaPart]: [(key: String, value: Double?)]] = [:]
        for (quota, value) in missing {
            changes[quota.entity, default: []].append((quota.key, value))
        }
        var gaps: MirrorGaps = MirrorGaps()
        for quota in present.keys where originals[quota] == nil && !known.isShared("\(quota)") {
            guard let origin = known["\(quota)"] else { continue }
            origins.append(("\(quota)", origin))
            if origin.isCopied {
                changes[quota.entity, default: []].append((quota.key, nil))
            } else {
                gaps.doubts.append(
                    "the old cluster has removed the quota \(quota), which stays in the new one until you delete it"
                )
            }
        }
        try store(origins)
        for (entity, values) in changes {
            try MirrorSide.new.needing("ALTER_CONFIGS on the cluster") { () throws(ClientError) in
                try target.changeQuotas(of: entity, values)
            }
        }
        gaps.doubts.sort()
        return gaps
    }

    private static func quotas(of client: KafkaClient, _ side: MirrorSide) throws(ClientError)
        -> [Quota: Double]
    {
        let right: String = side == .old ? "DESCRIBE_CONFIGS" : "ALTER_CONFIGS"
        let all: [EntityQuotas]
        do throws(ClientError) {
            all = try side.needing("\(right) on the cluster") { () throws(ClientError) in
                try client.quotas(of: [])
            }
        } catch .notSupported where client.usesIam {
            // MSK Serverless has no quotas that users set.
            return [:]
        }
        return all.reduce(into: [:]) { quotas, found in
            let entity: [QuotaPart] = found.entity.sorted { $0.kind.rawValue < $1.kind.rawValue }
            for (key, value) in found.values { quotas[Quota(entity: entity, key: key)] = value }
        }
    }
}
