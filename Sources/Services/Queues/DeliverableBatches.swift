import ClusterReplication
import KafkaProtocol
import LogEngine
import Syscalls

/// The first batches of a slice that have records for a share group; only their headers are read.
struct DeliverableBatches: Sendable {
    /// The offsets of each batch.
    private(set) var offsets: [Range<Int64>] = []
    /// All offsets that were looked at.
    private(set) var covered: Range<Int64>
    /// Where each batch lies in the file.
    private var positions: [Range<Int>] = []
    private let slice: FileSlice

    private static let mostBatches = 4096

    /// Reads until the batches have as many offsets as are wanted.
    init(in slice: FileSlice, for wanted: Range<Int64>, without aborted: [AbortedTransaction])
        throws(ReplicaError)
    {
        (self.slice, covered) = (slice, wanted.prefix(0))
        let aborted = AbortedBatches(aborted)
        var (missing, count) = (wanted.count, 0)
        do throws(Errno) {
            try slice.forEachHeader { header, position in
                guard header.nextOffset.rawValue > covered.upperBound else { return false }
                let batch =
                    max(header.baseOffset.rawValue, covered.upperBound)..<header.nextOffset.rawValue
                covered = covered.lowerBound..<batch.upperBound
                if !header.isControl, header.recordCount > 0, !aborted.contains(header) {
                    offsets.append(batch)
                    positions.append(position..<position + header.byteCount)
                    missing -= batch.count
                }
                count += 1
                return missing > 0 && count < Self.mostBatches
            }
        } catch {
            throw .log(.disk(error))
        }
        guard count > 0 else { throw .log(.corruptBatch(at: Offset(rawValue: wanted.lowerBound))) }
    }

    /// The batches from that with the first of some offsets to that with the last.
    func slice(holding range: Range<Int64>) -> FileSlice {
        let first = offsets.partitioningIndex { $0.upperBound <= range.lowerBound }
        let last = offsets.partitioningIndex { $0.upperBound < range.upperBound }
        return slice.part(at: positions[first].lowerBound..<positions[last].upperBound)
    }
}
