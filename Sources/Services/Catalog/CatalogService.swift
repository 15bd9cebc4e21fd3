package import ClusterBroker
import Configuration
import LakeService
import Scheduling
import Syscalls
import Telemetry

/// Iceberg's REST catalog, read-only, and the files of the tables in the data directory.
///
/// | route | login | part |
/// |---|---|---|
/// | `/iceberg/v1/oauth/tokens` | name and password, in a form | ``TokenAnswer`` |
/// | `/iceberg/v1/` | that of all services | ``RestCatalog`` |
/// | `/strom-DIGITS/` | the ``VendedCredentials`` that a loaded table has | ``ServedBucket`` |
package final class CatalogService: Service {
    /// The queue for work that reads the store.
    private let queue: WorkQueue
    /// The queue for work that needs no store, so that readers can attach while the store hangs.
    private let quickQueue: WorkQueue
    /// The queue for calls to the token service.
    private let keysQueue: WorkQueue
    private let log: Log

    /// Only a broker that has `catalog` in `strom.admin.services` has the service.
    package static var factory: ServiceFactory {
        ServiceFactory { context in
            let settings = context.configuration
            guard settings.roles.isBroker, settings.admin.services.contains(.catalog) else {
                return nil
            }
            return CatalogService(context)
        }
    }

    private init(_ context: ServiceContext) {
        log = context.log.part("catalog")
        queue = WorkQueue(
            name: "strom-catalog", .background(threads: 4), execution: context.execution)
        quickQueue = WorkQueue(
            name: "strom-catalog", .background(threads: 1), execution: context.execution)
        keysQueue = WorkQueue(
            name: "strom-catalog", .background(threads: VendedKeys.maxCalls),
            execution: context.execution)
    }

    package func routes(of broker: BrokerCore) -> [HttpRoute] {
        guard let lake = broker.service(LakeService.self) else { return [] }
        let settings = broker.configuration
        let vended: VendedKeys? = settings.lake.readerRole.map {
            VendedKeys($0, broker, queue: keysQueue, log: log)
        }
        let files = FileAccess(broker, vended: vended)
        let catalog = RestCatalog(
            broker: broker, lake: lake, files: files, queue: queue, quickQueue: quickQueue)
        let bucket = ServedBucket(broker: broker, lake: lake, keys: files.served)
        return [
            HttpRoute(
                of: .catalog, below: "/iceberg/v1/oauth/tokens", login: .tradedForToken,
                maxBodyBytes: 16 << 10, refusal: TokenAnswer.refusal
            ) { request, reply in reply.send(TokenAnswer.answer(to: request)) },
            // A commit's body must fit, so that the client learns that the catalog is read-only, not that it has sent too much.
            HttpRoute(
                of: .catalog, below: "/iceberg/v1", maxBodyBytes: 1 << 20,
                refusal: { CatalogError($0, $1).answer }, answer: catalog.answer),
            HttpRoute(
                of: .catalog, below: "/strom-*", login: .checkedByRoute, maxBodyBytes: 0,
                refusal: { BucketError($0, $1).answer }
            ) { [queue] request, reply in
                queue.add { reply.send(bucket.answer(request, at: .now())) }
            },
        ]
    }

    package func stop() {
        for queue in [quickQueue, keysQueue, queue] { queue.stop(waitingMs: 1000) }
    }
}
