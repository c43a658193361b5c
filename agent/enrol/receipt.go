package enrol

// KeepReceipt saves a newer receipt with the certificate.
func (a *Agent) KeepReceipt(receipt []byte) error {
	a.saving.Lock()
	defer a.saving.Unlock()
	old := a.current()
	if old == nil {
		return nil
	}
	s := *old
	s.receipt = receipt
	if err := s.save(a.cfg.Keeper); err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.svid = &s

	return nil
}
