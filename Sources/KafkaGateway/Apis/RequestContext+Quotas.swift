import ClusterController
package import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol
import Relaying
import Security

/// Looks up and charges the client's quotas (KIP-13, KIP-124, KIP-599).
extension RequestContext {
    /// The user and client id to which the request is charged.
    ///
    /// A zone or lanes in the id do not make another client, unless a quota names the whole id.
    var client: QuotaClient {
        let whole = QuotaClient(user: connection.principal.name, id: header.clientID ?? "")
        guard image.allowsVirtualBrokers, whole.id.contains("diskless_"),
            case let route = image.route(of: whole.id), image.hasRelays || route.lanes > 1,
            !image.quotas.names(idOf: whole)
        else { return whole }
        return QuotaClient(user: whole.user, id: route.name)
    }

    /// The quota of a key that counts for the client, if there is any.
    package func quota(_ key: QuotaKey) -> ClientQuota? {
        image.quotas.isEmpty ? nil : image.quotas.quota(key, of: client)
    }

    /// Counts against the producer's quota what the rows of a merged table take beyond the changes in a batch.
    ///
    /// A small change of a large row writes that row again. Rows are made later and elsewhere, so each change counts with
    /// the average size of its partition's last rows.
    mutating func charge(rowsOf batch: AppendedBatch, _ byteCount: Int, in input: Replica) {
        guard let quota = quota(.producerByteRate) else { return }
        let extra: Int = batch.baseOffset.distance(to: batch.end) * input.mergedRowBytes - byteCount
        if extra > 0 { throttle(loop.quotas.charge(Double(extra), to: quota, now: loop.now)) }
    }

    /// How many partitions the client may make or delete now; what is used of it is counted by
    /// ``charge(_:)``.
    ///
    /// - Parameter version: the first API version that gets THROTTLING_QUOTA_EXCEEDED when it exceeds
    ///   the quota; older versions are only throttled.
    /// - Returns: an unbounded allowance if the client has no quota.
    func allowance(strictFrom version: Int16) -> MutationAllowance {
        guard let quota = quota(.controllerMutationRate) else { return .unbounded }
        return loop.quotas.allowance(quota, isStrict: self.version >= version, now: loop.now)
    }

    /// Counts what was used of an allowance; a client that must wait is told so.
    mutating func charge(_ allowance: MutationAllowance) {
        guard let quota = quota(.controllerMutationRate) else { return }
        throttle(loop.quotas.charge(allowance, to: quota, now: loop.now))
    }
}
