package import KafkaMessages

/// One part of the entity that quotas apply to: a user, a client ID or an address.
package struct QuotaPart: Hashable, Sendable {
    package let kind: Kind
    /// nil for the default, which applies to every name without a quota of its own.
    package let name: String?

    /// As the wire names it.
    package enum Kind: String, CaseIterable, Sendable {
        case user
        case client = "client-id"
        case ip
    }

    package init(_ kind: Kind, _ name: String?) {
        self.kind = kind
        self.name = name
    }
}

/// The quotas of one entity.
package struct EntityQuotas: Equatable, Sendable {
    package let entity: [QuotaPart]
    /// By key, such as `producer_byte_rate`.
    package let values: [String: Double]

    package init(_ entity: [QuotaPart], _ values: [String: Double]) {
        self.entity = entity
        self.values = values
    }
}

extension KafkaClient {
    /// The quotas of all entities that have these parts.
    ///
    /// - Parameters:
    ///   - parts: none for all that there are.
    ///   - isExact: whether the entities may have no other parts.
    /// - Returns: in the order in which the broker tells them.
    /// - Throws: if no broker answers, or the broker rejects the filter.
    package func quotas(
        of parts: [QuotaPart], isExact: Bool = false
    ) throws(ClientError) -> [EntityQuotas] {
        var request: DescribeClientQuotasRequest = .init(strict: isExact)
        request.components = parts.map { part in
            DescribeClientQuotasRequest.Components(
                entityType: part.kind.rawValue, matchType: part.name == nil ? 1 : 0,
                match: part.name)
        }
        let response = try retrying { () throws(ClientError) in
            let response = try ask(request)
            try check(response.errorCode, "quotas", response.errorMessage)
            return response
        }
        return (response.entries ?? []).map { entry in
            EntityQuotas(
                entry.entity.compactMap { part in
                    QuotaPart.Kind(rawValue: part.entityType).map { QuotaPart($0, part.entityName) }
                },
                Dictionary(entry.values.map { ($0.key, $0.value) }) { _, later in later })
        }
    }

    /// Sets the quotas that have a value, and deletes those that have none.
    package func changeQuotas(
        of entity: [QuotaPart], _ changes: [(key: String, value: Double?)]
    ) throws(ClientError) {
        let request: AlterClientQuotasRequest = .init(entries: [.init(entity, changes)])
        try retrying { () throws(ClientError) in
            for result in try ask(request).entries {
                try check(result.errorCode, "quotas", result.errorMessage)
            }
        }
    }
}

extension AlterClientQuotasRequest.Entries {
    /// Sets the quotas that have a value, and deletes those that have none.
    package init(_ parts: [QuotaPart], _ changes: [(key: String, value: Double?)]) {
        self.init()
        entity = parts.map { part in
            AlterClientQuotasRequest.Entries.Entity(
                entityType: part.kind.rawValue, entityName: part.name)
        }
        ops = changes.map { key, value in
            AlterClientQuotasRequest.Entries.Ops(key: key, value: value ?? 0, remove: value == nil)
        }
    }
}
