package import Bytes
import KafkaMessages

/// The last incarnation of a broker that the controller has unfenced.
///
/// Each of its data directories stored its epoch before that, so one with an older epoch is a backup.
package struct UnfencedIncarnation: Sendable, Equatable {
    package let epoch: Int64
    package let directories: [Uuid]
    /// The offset that they have stored in the place of the epoch since; -1 for none.
    package var storedOffset: Int64 = -1
}

extension MetadataImage {
    /// Follows a record that was just replayed.
    mutating func noteService(after record: MetadataRecord) {
        switch record {
        case .registerBroker(let record):
            if record.servedEpoch >= 0 {
                lastUnfenced[record.brokerId] = UnfencedIncarnation(
                    epoch: record.servedEpoch, directories: record.servedDirs)
            }
            noteService(of: record.brokerId)
            note(storedOffset: record.storedOffset, of: record.brokerId)
        case .unfenceBroker(let record): noteService(of: record.id)
        case .brokerRegistrationChange(let record):
            noteService(of: record.brokerId)
            note(storedOffset: record.storedOffset, of: record.brokerId)
        default: break
        }
    }

    private mutating func noteService(of id: Int32) {
        guard let broker = brokers[id], !broker.isFenced else { return }
        // Older builds and Apache Kafka store no epochs.
        let storesEpoch = broker.features.versions(of: SupportedFeature.clusterVersion).contains(1)
        var service: UnfencedIncarnation = UnfencedIncarnation(
            epoch: broker.epoch, directories: broker.directories)
        if let before = lastUnfenced[id], before.epoch == broker.epoch {
            service.storedOffset = before.storedOffset
        }
        lastUnfenced[id] = storesEpoch ? service : nil
    }

    private mutating func note(storedOffset: Int64, of id: Int32) {
        if storedOffset >= 0 { lastUnfenced[id]?.storedOffset = storedOffset }
    }

    /// Adds the last service to a registration in a snapshot, which omits the records that it was derived from.
    func withLastUnfenced(_ record: RegisterBrokerRecord) -> RegisterBrokerRecord {
        guard usesOwnRecords, let service = lastUnfenced[record.brokerId] else {
            return record
        }
        var record = record
        record.storedOffset = service.storedOffset
        guard record.fenced else { return record }
        record.servedEpoch = service.epoch
        record.servedDirs = service.directories
        return record
    }

    /// The records by which a snapshot keeps the last services of brokers that were unregistered.
    ///
    /// Such a broker may still be the last member of an in-sync set, and return from a backup.
    var formerServices: [MetadataRecord] {
        guard usesOwnRecords else { return [] }
        return lastUnfenced.keys.filter { brokers[$0] == nil }.sorted().flatMap { id in
            var registration = RegisterBrokerRecord()
            var end = UnregisterBrokerRecord()
            registration.brokerId = id
            registration.fenced = true
            end.brokerId = id
            return [
                .registerBroker(withLastUnfenced(registration)),
                MetadataRecord.unregisterBroker(end),
            ]
        }
    }
}
