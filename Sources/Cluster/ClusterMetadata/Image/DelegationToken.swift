import KafkaMessages
package import Security
package import Syscalls

/// A token with which a client logs in as its owner (KIP-48).
package struct DelegationToken: Equatable, Sendable {
    package let id: String
    package let owner: Principal
    /// Who has asked for it.
    package let requester: Principal
    /// Who can renew it, beside the owner.
    package let renewers: [Principal]
    package let issued: Timestamp
    /// It cannot be renewed beyond this time.
    package let limit: Timestamp
    package var end: Timestamp

    package init(
        id: String, owner: Principal, requester: Principal, renewers: [Principal],
        issued: Timestamp, limit: Timestamp, end: Timestamp
    ) {
        self.id = id
        self.owner = owner
        self.requester = requester
        self.renewers = renewers
        self.issued = issued
        self.limit = limit
        self.end = end
    }

    /// The signature, which the client uses as its password.
    package func signature(_ secret: String) -> [UInt8] {
        HashFunction.sha512.code(for: Array(id.utf8), key: Array(secret.utf8))
    }

    /// Whether it counts no more.
    package func isOver(at now: Timestamp) -> Bool { min(limit, end) < now }

    /// Whether somebody can see, renew and end it.
    package func isManaged(by principal: Principal) -> Bool {
        owner == principal || renewers.contains(principal)
    }

    /// Whether the principal is its owner, its requester or one of its renewers, by whom it is found.
    package func concerns(_ principal: Principal) -> Bool {
        isManaged(by: principal) || requester == principal
    }
}

extension MetadataImage {
    /// The token with this id.
    package func token(_ id: String) -> DelegationToken? {
        guard case .delegationToken(let record)? = kept[.delegationToken(id: id)] else {
            return nil
        }
        return DelegationToken(record)
    }

    /// All tokens, sorted by id.
    package var tokens: [DelegationToken] {
        kept.all.compactMap { record in
            if case .delegationToken(let record) = record { DelegationToken(record) } else { nil }
        }.sorted { $0.id < $1.id }
    }
}

extension DelegationToken {
    /// Reads a record; nil if its owner is not a valid principal.
    fileprivate init?(_ record: DelegationTokenRecord) {
        guard let owner = Principal(record.owner) else { return nil }
        self.init(
            id: record.tokenId, owner: owner, requester: Principal(record.requester) ?? owner,
            renewers: record.renewers.compactMap { Principal($0) },
            issued: Timestamp(rawValue: record.issueTimestamp),
            limit: Timestamp(rawValue: record.maxTimestamp),
            end: Timestamp(rawValue: record.expirationTimestamp))
    }

    /// The token as the metadata log has it.
    package var record: MetadataRecord {
        let record: DelegationTokenRecord = .init(
            owner: owner.description, requester: requester.description,
            renewers: renewers.map(\.description), issueTimestamp: issued.rawValue,
            maxTimestamp: limit.rawValue, expirationTimestamp: end.rawValue, tokenId: id)
        return .delegationToken(record)
    }
}
