import Bytes
package import ClusterMetadata
import Configuration
import KafkaMessages
package import Security
package import Syscalls

extension Controller {
    /// Creates a delegation token (KIP-48).
    ///
    /// `lifetimeMs` below 1 means as long as the settings allow.
    package func createToken(
        for owner: Principal, by requester: Principal, renewers: [Principal], lifetimeMs: Int64,
        now: Timestamp
    ) throws(ClusterError) -> Decision<Result<DelegationToken, ClusterError>> {
        try decide(now: now) { draft in
            let settings = draft.configuration.tokens
            let asked = lifetimeMs > 0 ? lifetimeMs : .max
            let limit = now.advanced(byMilliseconds: min(asked, settings.maxLifetimeMs))
            let token = DelegationToken(
                id: draft.newTokenID(), owner: owner, requester: requester, renewers: renewers,
                issued: now, limit: limit,
                end: min(limit, now.advanced(byMilliseconds: settings.renewalMs)))
            return Result { () throws(ClusterError) in
                guard settings.secret != nil else { throw .tokensOff }
                try draft.checkRoom(for: RetainedRecords.recordByteCount, isNew: true)
                draft.add(token.record)
                return token
            }
        }
    }

    /// Changes when the token with this signature ends; at once for a negative time.
    ///
    /// - Returns: the end.
    package func endToken(
        signedAs signature: [UInt8], after milliseconds: Int64, isRenewal: Bool,
        by principal: Principal, now: Timestamp
    ) throws(ClusterError) -> Decision<Result<Timestamp, ClusterError>> {
        try decide(now: now) { draft in
            Result { () throws(ClusterError) in
                let settings = draft.configuration.tokens
                guard let secret = settings.secret else { throw .tokensOff }
                let found = draft.image.tokens.first { isSame($0.signature(secret), signature) }
                guard var token = found else { throw .unknownToken }
                if isRenewal, token.isOver(at: now) { throw .tokenIsOver }
                guard token.isManaged(by: principal) else { throw .notTokenOwner }
                guard isRenewal || milliseconds >= 0 else {
                    draft.remove(token)
                    return now
                }
                guard !token.isOver(at: now) else { throw .tokenIsOver }
                let period =
                    isRenewal
                    ? min(milliseconds > 0 ? milliseconds : .max, settings.renewalMs) : milliseconds
                token.end = min(token.limit, now.advanced(byMilliseconds: period))
                draft.add(token.record)
                return token.end
            }
        }
    }

    /// Deletes up to 1,000 expired tokens.
    package func deleteTokens(now: Timestamp) throws(ClusterError) {
        _ = try decide(now: now) { draft in
            for token in draft.image.tokens.filter({ $0.isOver(at: now) }).prefix(1000) {
                draft.remove(token)
            }
        }
    }
}

extension Draft {
    fileprivate mutating func newTokenID() -> String { Uuid.random(using: &random).description }

    fileprivate mutating func remove(_ token: DelegationToken) {
        let record: RemoveDelegationTokenRecord = .init(tokenId: token.id)
        add(.removeDelegationToken(record))
    }
}
