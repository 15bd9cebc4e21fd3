import BalanceService
import Catalog
package import ClusterBroker
import Deriving
package import Diskless
import KeyIndex
package import KeyValueStores
import KeyedService
import LakeService
import LogTier
import Mirroring
package import ObjectStorage
import OtlpService
import Queues
import Relaying
import SchemaService
import Tiering

/// The services of a broker, in a process and in the simulation.
package enum Services {
    /// Returns the factories of all services.
    ///
    /// `store` is the object store of `strom.tier`, and `lake` that of `strom.lake.store`, if any. A simulation passes
    /// a smaller `segmentsInPage` and `walLimits`, and its own key store as `keys`.
    package static func all(
        store: (any ObjectStore)?, lake: (any ObjectStore)? = nil,
        keys: any KeyValueStore.Type = RocksStore.self,
        segmentsInPage: Int = ManifestPage.usualCount, walLimits: WalLimits = WalLimits()
    ) -> [ServiceFactory] {
        [
            TieringService.factory(store, segmentsInPage: segmentsInPage),
            DisklessService.factory(store, limits: walLimits),
            RelayService.factory(store, limits: walLimits),
            MirrorService.factory,
            BalanceService.factory,
            QueueService.factory,
            RegistryService.factory,
            KeyedTopics.factory,
            LakeService.factory(own: lake, tier: store, keys: keys),
            CatalogService.factory,
            IndexService.factory(keys),
            DerivingService.factory,
            MisplacedRows.factory,
            OtlpService.factory,
        ]
    }
}
