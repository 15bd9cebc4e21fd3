import Configuration
import ObjectStorage
import Syscalls

extension Startup {
    /// Returns why a store cannot take the place of disks; nil if it can.
    static func problem(with store: TierConfiguration?) -> String? {
        guard case .folder(let path)? = store?.location, let type = NetworkFileSystem.type(at: path)
        else { return nil }
        return
            "\(path) is on a network file system (\(type)), where a node may not see the new files of another"
    }

    /// Opens the object store of `strom.tier` or `strom.lake.store`; nil without one.
    func open(_ store: TierConfiguration?, of setting: String) throws(Failure) -> (any ObjectStore)?
    {
        guard let store else { return nil }
        do throws(SettingError) {
            return try ObjectStores.open(store, of: setting)
        } catch {
            throw Failure(
                given.explained(error), advice: "`strom tier test` tests an object store.")
        }
    }
}
