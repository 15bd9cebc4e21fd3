package import ClusterBroker
package import ClusterMetadata
import Configuration
import Encoding
import SchemaClient
package import SchemaFormats
package import SchemaRegistry
import ServiceToolkit
import Syscalls

/// A service that can object to a new version of a topic's subject; the lake is one, and lies in a higher target.
///
/// The check only spares a table a split field. No value depends on it, since records can arrive after it: decoders and
/// rewrites round no number, whatever versions the registry has taken.
package protocol VersionCheck {
    /// Calls `done` on any thread, with the objection or with nil; `registry` is as it would be with that version.
    func check(
        newestVersionOf part: RecordPart, of topic: TopicImage, in registry: RecordSchemas,
        on broker: BrokerCore, _ done: @escaping @Sendable (String?) -> Void)
}

extension Registry.Decision {
    /// All other changes of the registry wait meanwhile, so a check that takes longer lets the version pass.
    private static let maxCheckMs: Int64 = 3000

    /// Says why the version that a request registers must be refused; an import is not checked.
    func objection(to request: RegistryRequest, in copy: RegistryCopy, on runner: ServiceRunner)
        async throws -> String?
    {
        let image: MetadataImage = runner.broker.image
        guard image.hasLake, image.clusterVersion >= 5, request.method == "POST",
            request.segments.count == 3, case let subject = request.segments[1],
            let part = RecordPart.allCases.first(where: { subject.hasSuffix("-\($0.rawValue)") }),
            let topic = image.topics[String(subject.dropLast(part.rawValue.count + 1))],
            topic.definition.lake != nil, JSON(reading: request.body)?["id"]?.integer ?? -1 < 0,
            let check = runner.broker.services.lazy.compactMap({ $0 as? any VersionCheck }).first
        else { return nil }
        var trial: Registry = copy.use { $0.registry }
        for record in batches.joined() { _ = trial.apply(record, at: .max) }
        let verdict: Lock<String??> = Lock(nil)
        check.check(
            newestVersionOf: part, of: topic,
            in: RecordSchemas(SchemaCache()) { [trial] in $0(trial) }, on: runner.broker
        ) { objection in verdict.withLock { $0 = .some(objection) } }
        _ = try await runner.wait(during: runner.next(Self.maxCheckMs)) {
            verdict.withLock { $0 != nil }
        }
        return verdict.withLock { $0 ?? nil }
    }
}
