package import ClusterBroker
import LogTier
import Mirroring
package import ObjectStorage
import SchemaService
import Tiering

/// The services of a broker, in a process and in the simulation.
package enum Services {
    /// One line for each service.
    ///
    /// `store` is that of `strom.tier`, if any. `segmentsInPage` is smaller in a simulation.
    package static func all(
        store: (any ObjectStore)?, segmentsInPage: Int = ManifestPage.usualCount
    ) -> [ServiceFactory] {
        [
            TieringService.factory(store, segmentsInPage: segmentsInPage),
            MirrorService.factory,
            RegistryService.factory,
        ]
    }
}
