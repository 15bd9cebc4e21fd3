import Configuration
import ObjectStorage

extension Startup {
    /// Opens the object store of `strom.tier`; nil without one.
    func objectStore() throws(Failure) -> (any ObjectStore)? {
        guard let tier = configuration.tier else { return nil }
        do throws(SettingError) {
            return try ObjectStores.open(tier)
        } catch {
            throw Failure(
                given.explained(error), advice: "`strom tier test` tests an object store.")
        }
    }
}
