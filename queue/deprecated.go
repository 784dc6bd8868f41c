//nolint:revive // each name is documented at its replacement
package queue

import "math/bits"

// Deprecated: Use [SettingSet].
type Field = SettingSet

// Deprecated: Use [SetOf] and [SettingsAt].
const (
	FieldMaxActive Field = 1 << iota
	FieldActiveTTL
	FieldClaimTTL
	FieldQueueAbsent
	FieldQueueTTL
	FieldQueueMax
	FieldFirstHitTTL

	LaterFields = FieldFirstHitTTL
	AllFields   = FieldFirstHitTTL<<1 - 1
)

// Deprecated: Use [SettingSpec.Get].
func (l Limits) Get(f Field) int64 { return specs[bits.TrailingZeros64(uint64(f))].Get(&l) }

// Deprecated: Use [SettingSpec.Set].
func (l *Limits) Set(f Field, v int64) { specs[bits.TrailingZeros64(uint64(f))].Set(l, v) }

// Deprecated: Use [Table.Follow].
func NewFeed(limit int, index uint64) *Feed { return newFeed(limit, index) }
