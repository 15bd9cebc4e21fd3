import ClusterBroker
import ClusterController
import ClusterMetadata
import ClusterRaft
package import KafkaMessages
package import KafkaProtocol

/// UpdateFeatures (key 57): finalizes features of the cluster at other levels (KIP-584).
///
/// Where one feature is refused nothing is changed, and the answer as a whole has its error
/// (KIP-1022).
///
/// - v0–1: a result for each feature besides
/// - v1: which way a level may go; a request may only ask
package enum UpdateFeatures: Api {
    package static let key = ApiKey.updateFeatures
    package static let versions: ClosedRange<Int16> = 0...2

    package static func isForController(_ request: UpdateFeaturesRequest) -> Bool { true }

    package static func begin(
        _ request: UpdateFeaturesRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let updates = request.featureUpdates.map { FeatureUpdate($0, version: context.version) }
        let kraft = SupportedFeature.kraftVersion.name
        // `kafka-features --release-version` names the quorum's level also if it stays.
        let present = context.broker.quorum.view.kraftVersion
        let stays = { (update: FeatureUpdate) in
            updates.count > 1 && update.feature == kraft && update.level == present
        }
        let (kept, changes) = (updates.filter(stays), updates.filter { !stays($0) })
        if let update = changes.first(where: { $0.feature == kraft }) {
            return upgradeQuorum(update, isAlone: updates.count == 1, request, in: context)
        }
        do throws(ClusterError) {
            let decision = try context.broker.controller.updateFeatures(
                changes, validateOnly: request.validateOnly, members: context.broker.quorum.members,
                now: context.loop.wallTime)
            return AwaitedImage.outcome(
                response((changes + kept).map(\.feature), decision.value + kept.map { _ in nil }),
                at: decision.offset,
                late: refusal(.requestTimedOut, nil), in: context)
        } catch {
            return .reply(context.reply(refusal(error.code, error.message)))
        }
    }

    /// Changes `kraft.version`; Kafka's controller also takes it together with other features.
    private static func upgradeQuorum(
        _ update: FeatureUpdate, isAlone: Bool, _ request: UpdateFeaturesRequest,
        in context: RequestContext
    ) -> Outcome {
        guard isAlone else {
            let sentence = "\(update.feature) must be changed by a request of its own."
            return .reply(context.reply(refusal(.invalidUpdateVersion, sentence)))
        }
        return context.awaitQuorum { (answer: Answer<UpdateFeaturesResponse>) in
            context.broker.quorumServer.upgradeQuorum(
                to: update.level, validateOnly: request.validateOnly
            ) {
                answer.give(response([update.feature], [$0]))
            }
        } late: {
            refusal(.requestTimedOut, nil)
        }
    }

    private static func response(
        _ features: [String], _ errors: [ClusterError?]
    ) -> UpdateFeaturesResponse {
        let refused = errors.compactMap(\.self).first
        var response = refusal(
            refused?.code ?? .none,
            refused.map {
                "The update failed for all features since the following feature had an error: "
                    + $0.message
            })
        response.results = zip(features, errors).map { feature, error in
            var result = UpdateFeaturesResponse.Results()
            result.feature = feature
            let code = error?.code ?? (refused == nil ? .none : .featureUpdateFailed)
            result.errorCode = code.rawValue
            result.errorMessage = code == .none ? "NONE" : error?.message
            return result
        }
        return response
    }

    private static func refusal(_ code: ErrorCode, _ message: String?) -> UpdateFeaturesResponse {
        var response = UpdateFeaturesResponse()
        response.errorCode = code.rawValue
        response.errorMessage = message
        return response
    }
}

extension FeatureUpdate {
    /// Version 0 says only whether the level may fall.
    fileprivate init(_ update: UpdateFeaturesRequest.FeatureUpdates, version: Int16) {
        self.init(
            update.feature, to: update.maxVersionLevel,
            version == 0
                ? (update.allowDowngrade ? .safeDowngrade : .upgrade)
                : Direction(rawValue: update.upgradeType))
    }
}
