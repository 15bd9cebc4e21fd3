import ClusterBroker
import ClusterController
import ClusterMetadata
import ClusterRaft
import Configuration
package import KafkaMessages
package import KafkaProtocol
import Syscalls

/// UpdateFeatures (key 57): finalizes features of the cluster at other levels (KIP-584).
///
/// If one update is refused, nothing is changed, and its error is the response's top-level error (KIP-1022).
///
/// - v0–1: the response also has a result for each feature
/// - v1: the upgrade type, and validation without a change
package enum UpdateFeatures: Api {
    package static let key = ApiKey.updateFeatures
    package static let versions: ClosedRange<Int16> = 0...2

    package static func isForController(_ request: UpdateFeaturesRequest) -> Bool { true }

    package static func isRefusedByBroker(
        _ request: UpdateFeaturesRequest, in context: RequestContext
    ) -> Bool {
        let image = context.image
        // Kafka's controller would record level 0 of any name, and report a success.
        return request.featureUpdates.contains { $0.feature.hasPrefix("strom.") }
            && !context.broker.controller.isActive
            && image.controllers[image.controllerID]?.features.areOfKafka == true
            && image.isMigrating
    }

    package static func begin(
        _ request: UpdateFeaturesRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        guard !isRefusedByBroker(request, in: context) else {
            let reason =
                "Apache Kafka is the controller. Replace all nodes, and run `strom migrate finish`."
            return .reply(context.reply(refusal(.invalidUpdateVersion, reason)))
        }
        let updates = request.featureUpdates.map { FeatureUpdate($0, version: context.version) }
        let ofQuorum = updates.filter { $0.feature == SupportedFeature.kraftVersion.name }
        let others = updates.filter { $0.feature != SupportedFeature.kraftVersion.name }
        let names = (others + ofQuorum).map(\.feature)
        let broker = context.broker
        let validateOnly = request.validateOnly
        // `kafka-features --release-version` names the quorum's level also if it stays.
        let present = broker.quorum.view.kraftVersion
        guard let level = ofQuorum.first(where: { $0.level != present })?.level else {
            return finalize(others, of: names, validateOnly: validateOnly, context)
        }
        do throws(ClusterError) {
            let trial = try broker.controller.updateFeatures(
                others, validateOnly: true, members: broker.quorum.members,
                now: context.loop.wallTime)
            let checked = response(names, trial.value + ofQuorum.map { _ in nil })
            guard checked.errorCode == 0 else { return .reply(context.reply(checked)) }
        } catch {
            return .reply(context.reply(refusal(error.code, error.message)))
        }
        // `kraft.version` is upgraded first, because only the attempt shows whether the quorum accepts it.
        let upgrade = QuorumUpgrade(
            answer: Answer(to: context.loop),
            deadline: context.loop.now.advanced(
                byMilliseconds: context.loop.configuration.requests.timeoutMs))
        broker.quorumServer.upgradeQuorum(to: level, validateOnly: validateOnly) {
            [answer = upgrade.answer] error in
            answer.give(response(names, others.map { _ in nil } + ofQuorum.map { _ in error }))
        }
        var rest = DelayedWrite(after: upgrade) { response, _ in
            guard response.errorCode == 0 else { return .reply(context.reply(response)) }
            return finalize(others, of: names, validateOnly: validateOnly, context)
        }
        return rest.finish(in: context.loop).map(Outcome.reply) ?? .wait(rest)
    }

    /// Has the controller change its features, which are the first of `names`.
    private static func finalize(
        _ updates: [FeatureUpdate], of names: [String], validateOnly: Bool,
        _ context: RequestContext
    ) -> Outcome {
        do throws(ClusterError) {
            let decision = try context.broker.controller.updateFeatures(
                updates, validateOnly: validateOnly, members: context.broker.quorum.members,
                now: context.loop.wallTime)
            return AwaitedImage.outcome(
                response(names, decision.value + names.map { _ in nil }), at: decision.offset,
                late: refusal(.requestTimedOut, nil), in: context)
        } catch {
            return .reply(context.reply(refusal(error.code, error.message)))
        }
    }

    /// The change of `kraft.version`, which the quorum makes.
    private struct QuorumUpgrade: Prerequisite {
        let answer: Answer<UpdateFeaturesResponse>
        let deadline: Instant

        var watched: [ObjectIdentifier] { [ObjectIdentifier(answer)] }

        func proceed(in loop: LoopContext) -> UpdateFeaturesResponse? {
            answer.current ?? (loop.isDue(deadline) ? refusal(.requestTimedOut, nil) : nil)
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
            var result: UpdateFeaturesResponse.Results = .init(feature: feature)
            let code = error?.code ?? (refused == nil ? .none : .featureUpdateFailed)
            result.errorCode = code.rawValue
            result.errorMessage = code == .none ? "NONE" : error?.message
            return result
        }
        return response
    }

    private static func refusal(_ code: ErrorCode, _ message: String?) -> UpdateFeaturesResponse {
        UpdateFeaturesResponse(errorCode: code.rawValue, errorMessage: message)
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
