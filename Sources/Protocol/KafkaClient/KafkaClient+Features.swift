package import KafkaMessages
import KafkaProtocol

/// A feature of a cluster, as one of its brokers reports it (KIP-584).
package struct ClusterFeature: Equatable, Sendable {
    package let name: String
    /// The lowest and the highest level that the broker supports.
    package let lowest: Int16
    package let highest: Int16
    /// The level in force; 0 if none is.
    package let finalized: Int16

    /// Whether only Strom has it.
    package var isStrom: Bool { name.hasPrefix("strom.") }

    /// The feature that the metadata quorum finalizes, and not the controller.
    package static let kraftVersion = "kraft.version"

    package init(name: String, lowest: Int16 = 0, highest: Int16, finalized: Int16) {
        self.name = name
        self.lowest = lowest
        self.highest = highest
        self.finalized = finalized
    }
}

/// A change of a feature's level.
package struct FeatureStep: Equatable, Sendable {
    package let feature: String
    package let from: Int16
    package let to: Int16

    package init(_ feature: String, from: Int16, to: Int16) {
        self.feature = feature
        self.from = from
        self.to = to
    }
}

extension KafkaClient {
    /// The features that a broker supports, sorted by name.
    package func features() throws(ClientError) -> [ClusterFeature] {
        try ask(ApiVersionsRequest(from: identity)).features
    }

    /// Changes the levels of features atomically, except that `kraft.version` follows in a request of its own.
    ///
    /// A lower level is accepted if no metadata is lost, or if `unsafe` is set.
    package func update(
        _ steps: [FeatureStep], unsafe: Bool = false, onlyValidating: Bool = false
    ) throws(ClientError) {
        let others = steps.filter { $0.feature != ClusterFeature.kraftVersion }
        guard others.isEmpty || others.count == steps.count else {
            try update(others, unsafe: unsafe, onlyValidating: onlyValidating)
            return try update(
                steps.filter { $0.feature == ClusterFeature.kraftVersion }, unsafe: unsafe,
                onlyValidating: onlyValidating)
        }
        var request: UpdateFeaturesRequest = .init(
            timeoutMs: answerTimeoutMs, validateOnly: onlyValidating)
        request.featureUpdates = steps.map { step in
            UpdateFeaturesRequest.FeatureUpdates(
                feature: step.feature, maxVersionLevel: step.to,
                allowDowngrade: step.to < step.from,
                upgradeType: step.to >= step.from ? 1 : unsafe ? 3 : 2)
        }
        try retrying { () throws(ClientError) in
            if onlyValidating { try requireValidation() }
            let response = try ask(request, of: .controller)
            try check(response.errorCode, "features", response.errorMessage)
            for result in response.results {
                try check(result.errorCode, "feature \(result.feature)", result.errorMessage)
            }
        }
    }

    /// Version 0 of the API has no dry run.
    private func requireValidation() throws(ClientError) {
        let connection = try connection(to: .controller)
        guard connection.version(of: UpdateFeaturesRequest.self) ?? 0 >= 1 else {
            throw .notSupported(address: connection.address.description, api: .updateFeatures)
        }
    }
}

extension ApiVersionsRequest {
    /// The request of a client with this identity.
    package init(from identity: ClientIdentity) {
        self.init()
        clientSoftwareName = identity.software
        clientSoftwareVersion = identity.version
    }
}

extension ApiVersionsResponse {
    /// Sorted by name.
    package var features: [ClusterFeature] {
        let finalized = Dictionary(
            finalizedFeatures.map { ($0.name, $0.maxVersionLevel) }, uniquingKeysWith: max)
        return supportedFeatures.map { feature in
            ClusterFeature(
                name: feature.name, lowest: feature.minVersion, highest: feature.maxVersion,
                finalized: finalized[feature.name, default: 0])
        }
        .sorted { $0.name < $1.name }
    }
}
