import ClusterBroker
import ClusterMetadata
import ObjectStorage
import Telemetry

/// Tells a `file:` store from the empty folder that stands in its place while it is not mounted.
///
/// The store has a marker, or else objects of a table that the cluster has made there. Strom 0.2 wrote no marker, and its
/// operator may have deleted unused tables by hand. So it is only worth a warning if no topic fills a missing table.
extension Lake {
    private static let markerKey: String = "strom-store"

    /// Throws if the store looks unmounted, and otherwise writes a missing marker.
    func checkMounted() throws(LakeError) {
        guard store.url.hasPrefix("file:"), (try? store.objects.size(of: Self.markerKey)) == nil
        else { return }
        let image = broker.image
        let tables = image.lakeTables.all.filter {
            $0.state == .active && (try? store.prefix(of: $0)) != nil
        }
        if !tables.isEmpty, try !hasObjects(of: tables) {
            let problem =
                "broker \(broker.nodeID) finds none of the tables in \(store.url); mount that folder, "
                + "or create the empty file \(Self.markerKey) in it if they are gone for good"
            guard tables.contains(where: { TableStatus($0, in: image).isFilled }) else {
                return context.log.warning(problem)
            }
            throw .permanent(problem)
        }
        do throws(ObjectStoreError) {
            try store.objects.put(Self.markerKey, [UInt8]())
        } catch {
            throw LakeError(error, at: Self.markerKey)
        }
    }

    private func hasObjects(of tables: [LakeTable]) throws(LakeError) -> Bool {
        for table in tables {
            let prefix = try store.prefix(of: table)
            do throws(ObjectStoreError) {
                if try !store.objects.list(prefix, after: nil).isEmpty { return true }
            } catch {
                throw LakeError(error, at: prefix)
            }
        }
        return false
    }
}
